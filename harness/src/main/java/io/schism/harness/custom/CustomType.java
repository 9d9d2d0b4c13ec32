package io.schism.harness.custom;

import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.system.Settings;
import io.schism.harness.system.SystemOptions;
import io.schism.harness.system.SystemType;
import io.schism.harness.system.TestedSystem;
import io.schism.nemesis.schedule.Parameter;
import io.schism.workloads.SessionWorkload;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Adapts a user-defined cluster to {@link SystemType}.
 *
 * @param runs whether the cluster is already running and must be neither started nor stopped
 */
record CustomType(String name, Cluster cluster, List<SessionWorkload> workloads, boolean runs) implements SystemType {
    /** Creates a system type that is named after the cluster's class. */
    static CustomType of(Cluster cluster, List<SessionWorkload> workloads, boolean runs) {
        String name = cluster.getClass().getSimpleName();
        return new CustomType(name.isEmpty() ? "your cluster" : name, cluster, workloads, runs);
    }

    @Override
    public String summary() {
        return "A user-defined system.";
    }

    @Override
    public List<Parameter<?>> settings() {
        Map<String, String> defaults = cluster instanceof ProcessCluster processes ? processes.settings() : Map.of();
        return new TreeMap<>(defaults)
                .entrySet().stream()
                        .<Parameter<?>>map(
                                each -> Parameter.text(each.getKey(), each.getValue(), "A setting of " + name + "."))
                        .toList();
    }

    /** Returns only the first workload, because the client may not support the operations of the others. */
    @Override
    public List<SessionWorkload> nightlyWorkloads() {
        return workloads.subList(0, 1);
    }

    @Override
    public int usualNodes() {
        return cluster.nodes();
    }

    @Override
    public boolean startsOwnNodes() {
        return !(cluster instanceof ProcessCluster);
    }

    @Override
    public Optional<String> refusal(String program) {
        return Optional.of(name + " starts its own binary and would ignore " + program + "; omit the option");
    }

    @Override
    public String usualFaults() {
        return cluster instanceof ProcessCluster ? SystemType.super.usualFaults() : CustomFaults.possible(cluster);
    }

    @Override
    public TestedSystem create(SystemOptions options) {
        cluster.missing().ifPresent(why -> {
            throw new EnvironmentException(name + " cannot run here: " + why);
        });
        Settings settings = Settings.of(settings(), options.settings());
        if (cluster instanceof ProcessCluster processes) {
            CustomFaults.refuseIgnoredOverrides(processes);
            processes.set(settings.all());
            return new ProcessSystem(name, processes);
        }
        return new CustomSystem(name, cluster, runs);
    }
}
