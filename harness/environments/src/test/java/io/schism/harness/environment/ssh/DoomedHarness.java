package io.schism.harness.environment.ssh;

import io.schism.harness.environment.Launch;
import io.schism.harness.environment.docker.image.Recipe;
import io.schism.harness.environment.process.SearchPath;
import io.schism.nemesis.target.Control;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.LinkImpairment;
import io.schism.nemesis.target.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A harness that tests start in a separate JVM and then kill. It starts two nodes, freezes one, pauses the other and
 * partitions them. It then prints their PIDs and blocks forever.
 */
final class DoomedHarness {
    /**
     * The run's name. It is unique per JVM, because all test hosts share one kernel and their cgroup names would
     * otherwise collide.
     */
    static final String RUN =
            System.getProperty("run", "test" + ProcessHandle.current().pid());

    private DoomedHarness() {}

    /** Returns the options of a run whose nodes only sleep. */
    static SshOptions sleepers(List<String> hosts, Path logs) {
        return new SshOptions(
                RUN,
                hosts,
                hosts.size(),
                logs,
                program -> Recipe.ofPrograms("sleeper", "1", List.of(Path.of(program))),
                Optional.empty(),
                line -> {});
    }

    static Launch sleep() {
        return new Launch(List.of(SearchPath.find("sleep").orElseThrow().toString(), "600"), Map.of());
    }

    public static void main(String[] arguments) throws InterruptedException {
        SshEnvironment environment = SshEnvironment.create(sleepers(List.of("m1", "m2"), Path.of(arguments[0])));
        boolean freezes = environment.freezer().orElseThrow().refusal().isEmpty();
        environment.prepare(freezes ? Set.of(Control.LINKS, Control.FREEZER) : Set.of(Control.LINKS));
        environment.start((site, all) -> sleep());
        if (freezes) {
            environment.freezer().orElseThrow().freeze(new Node("n1"));
        }
        environment.processes().pause(new Node("n2"));
        var unused = environment
                .network()
                .impose(new LinkImpairment.Drop(), List.of(new Link("n1", "n2"), new Link("n2", "n1")));
        System.out.println(environment.nodes().stream()
                .map(node -> environment.processes().pid(node).orElseThrow().toString())
                .collect(Collectors.joining(" ")));
        Thread.currentThread().join();
    }
}
