package io.schism.ssh.internal;

import io.schism.linux.spi.limits.CpuLimits;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Function;

/** Throttles each node with the CPU quota of a cgroup on its host. Thread-safe. */
final class SshQuotas implements CpuLimits.Throttle {
    private final List<SshMachine> hosts;
    private final Function<Node, SshMachine> machines;
    private final String run;

    SshQuotas(List<SshMachine> hosts, Function<Node, SshMachine> machines, String run) {
        this.hosts = List.copyOf(hosts);
        this.machines = machines;
        this.run = run;
    }

    /** Creates the cgroup that the host's node joins whenever it starts. The host's reaper removes it. */
    void createGroup(SshMachine host) {
        host.run("create_group", "schism-" + run + "-" + host.node());
    }

    @Override
    public Optional<String> unsupportedReason() {
        return hosts.stream()
                .filter(host -> host.run("cpu_hierarchy").isEmpty())
                .findFirst()
                .map(host -> host.host() + " has no writable cgroup with CPU quotas under /sys/fs/cgroup; enable the"
                        + " cpu controller there");
    }

    @Override
    public void applyLimit(Node node, OptionalDouble cores) {
        Object quota = cores.isPresent() ? Long.valueOf(CpuLimits.quota(cores.getAsDouble())) : "max";
        machines.apply(node).run("limit_cpu", quota, CpuLimits.PERIOD_MICROS);
    }

    @Override
    public long throttled(Node node) {
        return Long.parseLong(machines.apply(node).run("throttled_periods"));
    }
}
