package io.schism.core.internal.progress;

import io.schism.api.environment.Environment;
import io.schism.api.spi.admin.NodePoll;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.OperationRecorded;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.checkers.Guarantee;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.core.internal.replica.ReplicaWatch;
import io.schism.core.internal.supervisor.RecoveryCheck;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.spi.client.Replica;
import io.schism.workloads.spi.client.Replica.NodeStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Demands progress at the points of a run where the next fault or write could hide its absence. It only reads, and
 * reports a stall by the rules of the {@link RecoveryCheck}. Thread-safe.
 */
public final class ProgressCheck {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration REQUEST_TIMEOUT = Duration.ofMillis(700);

    /** How long to wait for a node that a fault allows to have stopped. */
    private static final Duration HALT_TIMEOUT = Duration.ofSeconds(3);

    private static final ExemptionRule WAIT_ENDED = new ExemptionRule(
            "wait-ended", "the wait for a replica ended before it had been idle for long enough without a fault");

    private static final ExemptionRule STALE_INDEX = new ExemptionRule(
            "stale-applied-index", "only the applied index of the replica was behind, as in etcd after a snapshot");

    /** Counts each wait for the replicas as checked or excused. Guarded by {@link #faults}. */
    private final GuaranteeTally waits = new GuaranteeTally("replicas-catch-up");

    private final Database system;
    private final Environment environment;
    private final EventStream events;
    private final RecoveryCheck recovery;
    private final BooleanSupplier stopped;
    private final FaultTimeline faults = new FaultTimeline();
    private final Set<Node> reported = ConcurrentHashMap.newKeySet();

    /** Whether a fault was partially injected or the harness has failed. Guarded by {@link #faults}. */
    private boolean unknownFault;

    /**
     * Starts to follow the faults of a run whose system has {@link Replica}s.
     *
     * @param stopped whether the user has stopped the run, which ends every wait
     */
    public ProgressCheck(
            Database system,
            Environment environment,
            EventStream events,
            RecoveryCheck recovery,
            BooleanSupplier stopped) {
        this.system = system;
        this.environment = environment;
        this.events = events;
        this.recovery = recovery;
        this.stopped = stopped;
        events.subscribeDirect(OperationRecorded.class, event -> {
            if (!event.operation().ofClient()) {
                synchronized (faults) {
                    faults.accept(event.operation());
                    unknownFault |= FaultTimeline.cutoff(event.operation()).isPresent();
                }
            }
        });
    }

    /** Waits until each replica that responds and is behind has applied something. Clients may be writing. */
    public void awaitAdvance(BooleanSupplier cancelled) {
        var _ = await(false, Map.of(), cancelled);
    }

    /**
     * Waits until every node serves reads and has caught up, and returns whether they did. No client may be writing.
     */
    public boolean awaitCatchUp() {
        return awaitCatchUp(Map.of());
    }

    /** Like {@link #awaitCatchUp()}, but each node must also regain the revision that it had before a restart. */
    boolean awaitCatchUp(Map<Node, NodeStatus> beforeRestart) {
        return await(true, beforeRestart, () -> false);
    }

    /** Returns whether a stall has been reported. */
    public boolean hasReported() {
        return !reported.isEmpty();
    }

    private boolean await(boolean completely, Map<Node, NodeStatus> beforeRestart, BooleanSupplier cancelled) {
        long start = events.nanos();
        long polled = start;
        CatchUp catchUp = new CatchUp(start, beforeRestart);
        Set<Node> waiting;
        do {
            Set<Node> unready = completely ? unready() : Set.of();
            Map<Node, NodeStatus> statuses = statuses();
            waiting = catchUp.behind(events.nanos(), statuses);
            waiting.removeIf(node -> !completely && catchUp.hasAdvanced(node));
            waiting.addAll(unready);
            long now = events.nanos();
            for (Node node : statuses.keySet()) {
                if (!waiting.contains(node)) {
                    catchUp.upToDate(node, now);
                }
            }
            if (disturbedSince(polled)) {
                catchUp.disturbed(now);
            }
            polled = now;
            boolean independent = worksWithout(waiting, statuses);
            List<Node> expected = waiting.stream()
                    .filter(node ->
                            !isFutile(node, independent ? List.of(node) : environment.nodes(), catchUp.idle(node, now)))
                    .toList();
            if (expected.isEmpty() || (expected.size() < waiting.size() && !independent)) {
                break;
            }
            List<Node> stuck = expected.stream()
                    .filter(node -> catchUp.idle(node, now).compareTo(recovery.stallLimit()) > 0)
                    .toList();
            if (!stuck.isEmpty()) {
                reported.addAll(stuck);
                recovery.stuck(stuck, independent ? stuck : environment.nodes(), !unready.containsAll(stuck));
                break;
            }
        } while (polled - start < recovery.stallLimit().toNanos() * 3 / 2
                && !stopped.getAsBoolean()
                && !cancelled.getAsBoolean()
                && Polling.sleep(POLL_INTERVAL));
        List<String> undecided = waiting.stream()
                .filter(node -> !reported.contains(node))
                .map(Node::name)
                .toList();
        List<String> stale = catchUp.withStaleIndex().stream()
                .filter(node -> completely || !catchUp.hasAdvanced(node))
                .map(Node::name)
                .toList();
        synchronized (faults) {
            if (!undecided.isEmpty()) {
                waits.excuse(WAIT_ENDED.on(undecided, start, polled));
            } else if (waiting.isEmpty() && !stale.isEmpty()) {
                waits.excuse(STALE_INDEX.on(stale, start, polled));
            } else {
                waits.checked();
            }
        }
        return waiting.isEmpty();
    }

    /** Returns how many waits were decided, and which were not. */
    public Guarantee counts() {
        synchronized (faults) {
            return waits.counts();
        }
    }

    /** Returns whether waiting can show nothing new. The supervisor reports a node that has exited. */
    private boolean isFutile(Node node, List<Node> needed, Duration idle) {
        return reported.contains(node)
                || environment.lossReason().isPresent()
                || (idle.compareTo(HALT_TIMEOUT) > 0 && recovery.mayHaveStopped(node, needed));
    }

    /**
     * Returns whether the other nodes are a majority with the latest leader, so that none of these can hold up another.
     */
    private boolean worksWithout(Set<Node> nodes, Map<Node, NodeStatus> statuses) {
        long term = statuses.values().stream().mapToLong(NodeStatus::term).max().orElse(0);
        Map<Node, NodeStatus> others = new HashMap<>(statuses);
        others.keySet().removeAll(nodes);
        return 2 * others.size() > environment.nodes().size()
                && others.values().stream().anyMatch(status -> status.isLeader() && status.term() == term);
    }

    /** Returns whether a fault that can hold up a node is active. */
    boolean disturbed() {
        return disturbedSince(events.nanos());
    }

    private boolean disturbedSince(long time) {
        synchronized (faults) {
            return unknownFault
                    || faults.overlapping(time, Long.MAX_VALUE).stream()
                            .filter(fault -> !fault.family().equals(IdleFaults.FAMILY))
                            .anyMatch(fault -> !(fault.has(Effect.CHANGES_MEMBERS)
                                    && fault.targets().isEmpty())); // an added member
        }
    }

    private Set<Node> unready() {
        return NodePoll.query(
                        environment.nodes(),
                        node -> Optional.of(node)
                                .filter(same -> !Readiness.isReady(
                                        system, ClientContext.of(environment, node, REQUEST_TIMEOUT))))
                .keySet();
    }

    /** Returns the status of each node that responds. */
    Map<Node, NodeStatus> statuses() {
        return NodePoll.query(environment.nodes(), this::status);
    }

    /** Records each node's state hash at a revision and its members, which the replica checkers compare over time. */
    void recordStates(List<Node> nodes, long revision) {
        for (Node node : nodes) {
            try (Session session = connect(node)) {
                ReplicaWatch.recordState(node, session, revision, events);
            } catch (StoreException unresponsive) {
                // The comparison at the end of the run requires every node.
            }
        }
    }

    private Optional<NodeStatus> status(Node node) {
        try (Session session = connect(node)) {
            return Optional.of(session.require(Replica.class).status());
        } catch (StoreException unresponsive) {
            return Optional.empty();
        }
    }

    private Session connect(Node node) {
        return system.connect(ClientContext.of(environment, node, REQUEST_TIMEOUT));
    }
}
