package io.schism.explore.internal.policy;

import io.schism.checkers.raft.RaftMessage;
import io.schism.lockstep.spi.engine.cluster.HeldMessages.Held;
import io.schism.lockstep.spi.engine.cluster.MemberTransitions.MemberTransition;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.cluster.WriteState;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Optional;

/**
 * Sends a member reads, retries and writes right after its {@link MemberTransition}, before a message or a request to
 * another member can repair what it got wrong. Not thread-safe.
 */
final class FirstRequests {
    private static final int MAX_DELIVERIES = 12;

    private final Moves moves;
    private final PolicyView cluster;
    private final Dice dice;
    private final Optional<StoreTraffic> traffic;
    private final double rate;

    /** A write can be a repair too, so some episodes send none. */
    private final double writes;

    /** Whether a {@code serve} step is still to come. It ends all faults, so an episode has at most one. */
    private boolean serves;

    private Optional<Node> latest = Optional.empty();

    FirstRequests(Moves moves, Optional<StoreTraffic> traffic) {
        this.moves = moves;
        cluster = moves.cluster;
        dice = moves.dice;
        this.traffic = traffic;
        rate = dice.oneOf(0.1, 0.5, 0.9);
        writes = dice.oneOf(0, 0.3, 0.7);
        serves = dice.chance(0.5);
    }

    /** Returns the reaction to a transition. */
    Choice after(SteppedNode node, MemberTransition transition) {
        latest = Optional.of(node.name());
        boolean recovered = transition == MemberTransition.RESTART || transition == MemberTransition.SNAPSHOT;
        // Later writes to a store would cover what its recovery got wrong.
        return Choice.when(recovered && (traffic.isPresent() || dice.chance(rate)), () -> read(node.name(), true))
                .thenIf(() -> dice.chance(rate), () -> ask(node))
                .then(() -> serveOrCampaign(node, transition));
    }

    private Choice serveOrCampaign(SteppedNode node, MemberTransition transition) {
        // Elections are far more frequent than the other transitions.
        if (dice.chance(transition == MemberTransition.ELECTION ? 0.05 : 0.25)) {
            return serve();
        }
        return transition == MemberTransition.RESTART && cluster.membership().isAlone(node) && dice.chance(rate)
                ? Choice.of(StepKind.TIMEOUT, node.name())
                : Choice.none();
    }

    /** Requires the member with the latest transition to serve requests, if the episode still has that step to take. */
    Choice serve() {
        if (!serves || latest.isEmpty()) {
            return Choice.none();
        }
        return Choice.of(StepKind.SERVE, latest.get()).branch(applied -> {
            serves = !applied;
            return Choice.none();
        });
    }

    private Choice ask(SteppedNode node) {
        long firstMessage = cluster.messages().sent();
        return Choice.when(
                        dice.chance(0.8),
                        () -> read(node.name(), false)
                                .thenIf(() -> dice.chance(0.5), () -> deliverWithoutData(firstMessage)))
                .then(() -> Choice.forEach(
                        List.of(WriteState.values()),
                        state -> dice.chance(0.6) ? moves.retry(node, state) : Choice.none()))
                .thenIf(() -> dice.chance(writes), () -> write(node.name()));
    }

    private Choice write(Node node) {
        return traffic.isPresent() ? traffic.get().write(node) : Choice.of(moves.newWrite(node));
    }

    private Choice read(Node node, boolean local) {
        return traffic.isPresent()
                ? Choice.of(StoreTraffic.fullRead(node, local))
                : Choice.of(local ? StepKind.READ_LOCAL : StepKind.READ, node);
    }

    /** Lets a read confirm the leadership and return, while the entries and snapshots that are on their way wait. */
    private Choice deliverWithoutData(long firstMessage) {
        return Choice.upTo(
                MAX_DELIVERIES,
                () -> cluster.messages().all().stream()
                        .filter(held -> held.id() >= firstMessage && !moves.network.isLate(held) && !carriesData(held))
                        .findFirst()
                        .map(held -> Choice.of(cluster.messages().stepFor(held))));
    }

    private static boolean carriesData(Held held) {
        return held.message()
                .raft()
                .filter(raft -> raft.type() == RaftMessage.MessageType.SNAPSHOT
                        || !raft.entries().isEmpty())
                .isPresent();
    }
}
