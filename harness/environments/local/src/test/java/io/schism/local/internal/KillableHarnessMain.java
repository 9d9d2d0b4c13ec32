package io.schism.local.internal;

import io.schism.nemesis.control.Node;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A harness in its own JVM, for tests to kill. Starts three nodes, pauses n2, restarts n3, prints their PIDs and blocks
 * forever.
 */
final class KillableHarnessMain {
    private KillableHarnessMain() {}

    public static void main(String[] arguments) throws InterruptedException {
        LocalEnvironment environment = LocalEnvironment.create(
                LocalNodes.layout(3, Path.of(arguments[0])), Optional.empty(), Optional.empty());
        // Each node also has a child process, because a node may be a wrapper script.
        environment.start(ScriptedSystem.shell("sleep 600 & echo $!; wait"));
        environment.processes().pause(new Node("n2"));
        environment.processes().kill(new Node("n3"));
        environment.processes().start(new Node("n3"));
        System.out.println(environment.nodes().stream()
                .map(node -> environment.processes().pid(node).orElseThrow().toString())
                .collect(Collectors.joining(" ")));
        Thread.currentThread().join();
    }
}
