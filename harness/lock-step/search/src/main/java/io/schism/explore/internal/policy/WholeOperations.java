package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Acts like an operator: lets each operation complete before the next, while at most one node lags, and restarts nodes
 * in between. The other policies interrupt so much that their clusters rarely get a long log, a series of membership
 * changes, or the files that recovery has to cope with.
 */
class WholeOperations extends Policy {
    private static final int MAX_DELIVERIES = 40;
    private static final int MAX_REPEATS = 12;

    private final List<StepKind> kinds = new ArrayList<>(List.of(StepKind.WRITE, StepKind.MAINTAIN));
    private final double restarts = dice.oneOf(0.05, 0.2, 0.4);
    private final double lagging = dice.oneOf(0, 0.15, 0.3);
    /** How often the next operation begins before this one has completed. */
    private final double haste = dice.oneOf(0, 0.1, 0.3);

    WholeOperations(Moves moves) {
        super(moves);
        for (StepKind kind : StepKind.values()) {
            if (kind.isRequest() && dice.chance(0.5)) {
                kinds.add(kind);
            }
        }
    }

    @Override
    final Choice next() {
        return followUp(0.5).then(() -> network.hasLeader() ? nextOperation() : elect());
    }

    /** Returns the steps of an operation, while the cluster has a leader. */
    Choice nextOperation() {
        if (dice.chance(lagging)) {
            network.isolate(
                    dice.chance(0.6)
                            ? Set.of(dice.anyNode(0.8, node -> !node.leads()).name())
                            : Set.of());
        }
        int before = cluster.length();
        StepKind kind = dice.chance(0.2) ? moves.drawKind() : dice.anyOf(kinds);
        return Choice.when(kind == StepKind.PROMOTE, () -> operate(StepKind.ADD_LEARNER))
                .then(() -> operate(kind))
                .thenIf(() -> cluster.length() > before && dice.chance(restarts), this::restart);
    }

    private Choice operate(StepKind kind) {
        int before = cluster.length();
        int nodes = cluster.nodeCount();
        boolean repeatable = kind == StepKind.WRITE || kind == StepKind.MAINTAIN;
        return request(kind, repeatable ? dice.random().nextInt(MAX_REPEATS) : 0)
                .thenIf(
                        () -> cluster.nodeCount() > nodes,
                        () -> moves.step(StepKind.JOIN, ClusterShape.node(cluster.nodeCount()))
                                .then(this::heartbeat))
                .thenIf(() -> cluster.length() > before, this::heartbeat);
    }

    private Choice request(StepKind kind, int repeats) {
        SteppedNode receiver = dice.anyNode(kind == StepKind.COMPACT ? 0.4 : 0.85, SteppedNode::leads);
        return moves.act(kind, receiver.name())
                .thenIf(() -> repeats % 4 == 0, this::flow)
                .thenIf(() -> repeats > 0, () -> request(kind, repeats - 1));
    }

    private Choice elect() {
        SteppedNode candidate = moves.drawNode(StepKind.TIMEOUT);
        if (!network.hasCandidate() || dice.chance(0.3)) {
            network.isolate(Set.of());
        }
        return moves.expireLeaderFor(candidate)
                .then(() -> moves.step(StepKind.TIMEOUT, candidate.name()))
                .then(this::flow);
    }

    /**
     * A tick lets a node write its state, and a snapshot keeps it from replaying the log that would repair that state.
     */
    final Choice restart() {
        StepKind kind = dice.anyOf(Moves.RESTARTS);
        List<SteppedNode> nodes = dice.chance(0.25) ? cluster.running() : List.of(dice.anyOf(cluster.runningOrAll()));
        return Choice.forEach(
                nodes,
                node -> Choice.when(dice.chance(0.6), () -> moves.step(StepKind.TICK, node.name()))
                        .thenIf(() -> dice.chance(0.6), () -> moves.step(StepKind.COMPACT, node.name()))
                        .then(() -> Choice.of(kind, node.name()))
                        .orElse(() -> moves.step(StepKind.CRASH, node.name())));
    }

    final Choice heartbeat() {
        return moves.step(StepKind.TICK, leader()).then(this::flow);
    }

    final Node leader() {
        return dice.anyNode(1, SteppedNode::leads).name();
    }

    final Choice flow() {
        return Choice.upTo(
                dice.chance(haste) ? dice.random().nextInt(8) : MAX_DELIVERIES,
                () -> cluster.ended()
                        ? Optional.empty()
                        : network.deliverable().stream().findFirst().map(moves::deliver));
    }
}
