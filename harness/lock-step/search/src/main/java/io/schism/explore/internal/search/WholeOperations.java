package io.schism.explore.internal.search;

import io.schism.lockstep.spi.engine.HeldMessages.Held;
import io.schism.lockstep.spi.engine.SteppedNode;
import io.schism.lockstep.spi.engine.Stepper;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Acts like an operator: lets each operation complete before the next, while at most one node lags, and restarts nodes
 * in between. The other policies interrupt so much that their clusters rarely get a long log, a series of membership
 * changes, or the files that recovery has to cope with.
 */
sealed class WholeOperations extends Policy permits ApplicationOperations {
    private static final int MAX_DELIVERIES = 40;
    private static final int MAX_REPEATS = 12;

    private final List<StepKind> kinds = new ArrayList<>(List.of(StepKind.WRITE, StepKind.MAINTAIN));
    private final double restarts = oneOf(0.05, 0.2, 0.4);
    private final double lagging = oneOf(0, 0.15, 0.3);
    /** How often the next operation begins before this one has completed. */
    private final double haste = oneOf(0, 0.1, 0.3);

    WholeOperations(Stepper cluster, RandomGenerator random, Set<ExtraSteps> extras) {
        super(cluster, random, extras);
        for (StepKind kind : StepKind.values()) {
            if (kind.isRequest() && chance(0.5)) {
                kinds.add(kind);
            }
        }
    }

    @Override
    void next() throws IOException {
        followUp(0.5);
        if (!hasLeader()) {
            elect();
            return;
        }
        if (chance(lagging)) {
            network.isolate(
                    chance(0.6) ? Set.of(anyNode(0.8, node -> !node.leads()).name()) : Set.of());
        }
        int before = cluster.length();
        StepKind kind = chance(0.2) ? drawKind() : anyOf(kinds);
        if (kind == StepKind.PROMOTE) {
            operate(StepKind.ADD_LEARNER);
        }
        operate(kind);
        if (cluster.length() > before && chance(restarts)) {
            restart();
        }
    }

    private void operate(StepKind kind) throws IOException {
        int before = cluster.length();
        int nodes = cluster.nodeCount();
        boolean repeatable = kind == StepKind.WRITE || kind == StepKind.MAINTAIN;
        for (int i = repeatable ? random.nextInt(MAX_REPEATS) : 0; i >= 0; i--) {
            act(
                    kind,
                    anyNode(kind == StepKind.COMPACT ? 0.4 : 0.85, SteppedNode::leads)
                            .name());
            if (i % 4 == 0) {
                flow();
            }
        }
        if (cluster.nodeCount() > nodes) {
            apply(StepKind.JOIN, ClusterShape.node(cluster.nodeCount()));
            heartbeat();
        }
        if (cluster.length() > before) {
            heartbeat();
        }
    }

    final void elect() throws IOException {
        SteppedNode candidate = drawNode(StepKind.TIMEOUT);
        if (!hasCandidate() || chance(0.3)) {
            network.isolate(Set.of());
        }
        expireLeaderFor(candidate);
        apply(StepKind.TIMEOUT, candidate.name());
        flow();
    }

    /**
     * A tick lets a node write its state, and a snapshot keeps it from replaying the log that would repair that state.
     */
    final void restart() throws IOException {
        StepKind kind = anyOf(RESTARTS);
        for (SteppedNode node : chance(0.25) ? cluster.running() : List.of(anyOf(cluster.runningOrAll()))) {
            for (StepKind preparation : List.of(StepKind.TICK, StepKind.COMPACT)) {
                if (chance(0.6)) {
                    apply(preparation, node.name());
                }
            }
            if (cluster.apply(ScheduleStep.of(kind, node.name())).isEmpty()) {
                apply(StepKind.CRASH, node.name());
            }
        }
    }

    final void heartbeat() throws IOException {
        apply(StepKind.TICK, anyNode(1, SteppedNode::leads).name());
        flow();
    }

    final void flow() throws IOException {
        for (int i = chance(haste) ? random.nextInt(8) : MAX_DELIVERIES; i > 0 && !cluster.ended(); i--) {
            List<Held> heads = network.deliverable();
            if (heads.isEmpty()) {
                return;
            }
            var _ = deliver(heads.get(0));
        }
    }
}
