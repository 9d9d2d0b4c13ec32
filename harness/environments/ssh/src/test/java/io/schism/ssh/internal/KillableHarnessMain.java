package io.schism.ssh.internal;

import io.schism.api.environment.LaunchSpec;
import io.schism.base.spi.process.SearchPath;
import io.schism.linux.spi.image.ImageSpec;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A harness that tests start in a separate JVM and then kill. It starts two nodes, throttles one, pauses the other
 * and partitions them. It then prints their PIDs and blocks forever.
 */
final class KillableHarnessMain {
    /**
     * The run's name. It is unique per JVM, because all test hosts share one kernel and their cgroup names would
     * otherwise collide.
     */
    static final String RUN =
            System.getProperty("run", "test" + ProcessHandle.current().pid());

    private KillableHarnessMain() {}

    /** Returns the options of a run whose nodes only sleep. */
    static SshOptions sleeperOptions(List<String> hosts, Path logs) {
        return new SshOptions(
                RUN,
                hosts,
                hosts.size(),
                logs,
                program -> ImageSpec.ofPrograms("sleeper", "1", List.of(Path.of(program))),
                Optional.empty(),
                line -> {});
    }

    static LaunchSpec sleep() {
        return new LaunchSpec(List.of(SearchPath.find("sleep").orElseThrow().toString(), "600"), Map.of());
    }

    public static void main(String[] arguments) throws InterruptedException {
        SshEnvironment environment = SshEnvironment.create(sleeperOptions(List.of("m1", "m2"), Path.of(arguments[0])));
        boolean canThrottle =
                environment.cpu().orElseThrow().unsupportedReason().isEmpty();
        environment.prepare(Set.of(Control.LINKS, Control.CPU));
        environment.start((config, all) -> sleep());
        if (canThrottle) {
            var unusedLimit = environment.cpu().orElseThrow().limit(new Node("n1"), 0.1);
        }
        environment.processes().pause(new Node("n2"));
        var unused = environment
                .network()
                .impair(new LinkImpairment.Drop(), List.of(new Link("n1", "n2"), new Link("n2", "n1")));
        System.out.println(environment.nodes().stream()
                .map(node -> environment.processes().pid(node).orElseThrow().toString())
                .collect(Collectors.joining(" ")));
        Thread.currentThread().join();
    }
}
