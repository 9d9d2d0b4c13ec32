package io.schism.nemesis.spi.family;

import io.schism.base.spi.thread.Deadline;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.NameCache;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.SharedBuilds.Referee;
import io.schism.nemesis.spi.family.Procedure.Surroundings;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Waits until every node serves and the cluster has a leader. Only the time since the last other fault has ended counts
 * toward the {@link Referee#limit}. Each instance waits once.
 */
public final class HealthWait {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final Controls controls;
    private final Surroundings run;
    private final Referee referee;
    private final long start;
    private final Map<Node, Long> unreadySince = new HashMap<>();
    private final Map<Node, Long> deadSince = new HashMap<>();

    /** When the latest round of probes began. Measuring up to then keeps a slow probe from counting against a node. */
    private long round;

    private @Nullable Deadline afterLastFault;

    /** How a wait has ended. */
    public sealed interface Result {}

    public record Healthy() implements Result {}

    /** The cluster was undisturbed, and these nodes did not serve; none if they did, but never together. */
    public record Stalled(List<Node> nodes, Duration waited) implements Result {
        /** Returns a clause such as {@code n2 did not serve}. */
        public String describe() {
            return nodes.isEmpty() ? "the cluster was not healthy" : Node.names(nodes) + " did not serve";
        }
    }

    /** The wait was given up for a reason that shows nothing about the cluster. */
    public record Interrupted(String reason) implements Result {}

    public HealthWait(Controls controls, Surroundings run) {
        this.controls = controls;
        this.run = run;
        this.referee = controls.sharedBuilds().referee();
        this.start = run.now();
        this.round = start;
    }

    /** Returns how long one wait can last once the run is ending: for the other faults to heal, and for the nodes. */
    public static Duration longest(Controls controls) {
        return controls.sharedBuilds()
                .referee()
                .limit()
                .plus(NameCache.LONGEST_ALLOWANCE)
                .multipliedBy(3);
    }

    /**
     * Blocks until there is a result, and reports each time that a node is seen to serve.
     *
     * @param abandoned whether the caller has lost interest
     */
    public Result await(Consumer<Node> serving, BooleanSupplier abandoned) {
        ClusterView cluster = controls.cluster();
        while (true) {
            if (referee.cancelled()
                    || abandoned.getAsBoolean()
                    || cluster.lost().isPresent()) {
                return new Interrupted(cluster.lost().orElse("the run ended early"));
            }
            List<Node> unready = controls.nodes().stream()
                    .filter(node -> !probe(node, serving))
                    .toList();
            if (unready.isEmpty()
                    && (cluster.rolesUnsupportedReason().isPresent()
                            || cluster.leader().isPresent())) {
                return new Healthy();
            }
            Duration waited = Collections.min(List.of(since(start), run.undisturbedFor()));
            // A node that stays dead has been given up by the supervisor.
            Duration restart = Collections.min(List.of(Recovery.restartTimeout(cluster.timeScale()), referee.limit()));
            List<Node> dead = waited.compareTo(restart) < 0 ? List.of() : lasting(deadSince, restart);
            if (!dead.isEmpty()) {
                return new Stalled(dead, restart);
            }
            if (waited.compareTo(referee.limit()) >= 0 && waited.compareTo(limit()) >= 0) {
                return new Stalled(lasting(unreadySince, referee.limit()), limit());
            }
            if (afterLastFault == null && run.ending()) {
                afterLastFault = Deadline.after(longest(controls));
            }
            if ((afterLastFault != null && afterLastFault.passed()) || !Polling.sleep(POLL_INTERVAL)) {
                return new Interrupted("another fault was not healed");
            }
            round = run.now();
        }
    }

    /** Adds the time for which a peer's runtime may keep the address of a container that has been replaced. */
    private Duration limit() {
        return referee.limit()
                .plus(controls.find(Control.NAME_CACHES).stream()
                        .flatMap(caches -> controls.nodes().stream().map(caches::of))
                        .map(NameCache::addressAllowance)
                        .max(Comparator.naturalOrder())
                        .orElse(Duration.ZERO));
    }

    private boolean probe(Node node, Consumer<Node> serving) {
        State state = controls.processes().state(node);
        track(deadSince, node, state == State.DEAD);
        boolean serves = state == State.RUNNING && isHealthy(node);
        track(unreadySince, node, !serves);
        if (serves) {
            serving.accept(node);
        }
        return serves;
    }

    private boolean isHealthy(Node node) {
        try {
            // A busy node is healthy as long as its own peers would wait for it.
            ClusterView cluster = controls.cluster();
            return cluster.healthy(node, cluster.electionTimeout().orElse(Duration.ZERO))
                    .orElse(true);
        } catch (RuntimeException e) {
            return false; // a client may fail in any way against a node that is starting
        }
    }

    private void track(Map<Node, Long> since, Node node, boolean holds) {
        if (holds) {
            since.putIfAbsent(node, round);
        } else {
            since.remove(node);
        }
    }

    private List<Node> lasting(Map<Node, Long> since, Duration time) {
        return controls.nodes().stream()
                .filter(node -> since(since.getOrDefault(node, round)).compareTo(time) >= 0)
                .toList();
    }

    private Duration since(long time) {
        return Duration.ofNanos(round - time);
    }
}
