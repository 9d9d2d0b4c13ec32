package io.schism.core.internal.supervisor;

import io.schism.api.environment.Environment;
import io.schism.api.system.Lifecycle;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the reasons why a stall does not count against the system. Thread-safe. */
final class StallDoubts {
    /** How long before a stall a node may have been started and still be starting on an overloaded machine. */
    private static final Duration SLOW_START = Duration.ofSeconds(30);

    private final Supervisor supervisor;
    private final Environment environment;
    private final Controls controls;
    private final Duration stallLimit;
    private final RecoveryCheck.Run run;

    StallDoubts(Supervisor supervisor, Duration stallLimit, RecoveryCheck.Run run) {
        this.supervisor = supervisor;
        this.environment = supervisor.environment;
        this.controls = supervisor.controls;
        this.stallLimit = stallLimit;
        this.run = run;
    }

    /** Returns why a stall that has lasted until now is inconclusive, or empty if it is a failure. */
    Optional<String> of(List<Node> nodes, List<Node> needed, String signature, Duration duration) {
        long now = supervisor.now();
        return run.obstacle()
                .or(() -> apartFromLoad(nodes, duration))
                .or(() -> supervisor.allAlive(needed) ? Optional.empty() : Optional.of("a node was down"))
                .or(() -> starvation(nodes, signature, duration, now));
    }

    /** Returns a doubt that depends neither on the load of the machine nor on which nodes are down. */
    Optional<String> apartFromLoad(List<Node> nodes, Duration duration) {
        Optional<String> obstacle = supervisor
                .environmentProblem()
                .or(() -> nodes.stream()
                        .flatMap(node -> Lifecycle.of(supervisor.system).clientFailure(node, duration).stream())
                        .findFirst());
        if (obstacle.isPresent()) {
            return obstacle;
        }
        if (duration.compareTo(stallLimit) < 0) {
            return Optional.of(
                    "only a stall of " + stallLimit.toSeconds() + " s counts as a failure; see --ready-timeout");
        }

        return nodes.stream()
                .flatMap(node -> supervisor
                        .exemptions
                        .forHalt(node)
                        .map(exemption -> node + " may have stopped because "
                                + exemption.rule().description())
                        .stream())
                .findFirst();
    }

    /**
     * Returns a clause with the measurement if a lack of resources can explain a stall that lasted until {@code end}.
     */
    private Optional<String> starvation(List<Node> nodes, String signature, Duration duration, long end) {
        long start = Math.max(0, end - duration.toNanos());
        return supervisor
                .load
                .suspension(start, end)
                .or(() -> supervisor
                        .load
                        .overload(start, end)
                        .filter(overload -> loadExplains(nodes, signature, duration, end)));
    }

    private boolean loadExplains(List<Node> nodes, String signature, Duration duration, long end) {
        long recently = System.nanoTime() - duration.plus(SLOW_START).toNanos();
        PeerComparison peers = new PeerComparison(environment.nodes(), run.observations(), duration, end);
        Set<Node> ready = supervisor.ready(environment.nodes(), RecoveryCheck.PROBE_TIMEOUT);
        return peers.loadExplains(nodes, ready, node -> controls.processes().restartedAfter(node, recently))
                || (signature.equals(RecoveryCheck.NODE_NOT_READY) && recoverWithin(nodes, duration));
    }

    /**
     * Gives nodes as long again as their stall has lasted, to recover without a restart. Load can hold up one
     * node alone, because the proxy then takes long to relay what its leader has queued for it.
     */
    private boolean recoverWithin(List<Node> nodes, Duration duration) {
        long start = System.nanoTime();
        boolean recovered = Polling.until(
                Boolean::booleanValue,
                () -> supervisor.ready(nodes, RecoveryCheck.PROBE_TIMEOUT).containsAll(nodes),
                RecoveryCheck.RETRY_INTERVAL,
                duration);
        return recovered
                && nodes.stream().noneMatch(node -> controls.processes().restartedAfter(node, start));
    }
}
