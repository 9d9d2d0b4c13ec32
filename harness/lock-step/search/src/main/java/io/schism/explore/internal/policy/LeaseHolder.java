package io.schism.explore.internal.policy;

import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Set;

/**
 * A client that keeps a lease alive through a fault that outlasts its TTL, as a lock holder does. Independent requests
 * almost never renew a lease in time, so they cannot show that it ends early. Single-use.
 */
final class LeaseHolder {
    private static final long TTL_SECONDS = 2;
    /** Above the IDs of drawn grants. */
    private static final long FIRST_LEASE = 100_000;

    private static final int MAX_RENEWALS = 4;

    private final Moves moves;
    private final PolicyView cluster;
    private final Dice dice;
    private final long lease;

    enum Fault {
        PARTITION,
        PAUSE,
        SLOW_LOG,
        SLOW_STATE,
        /** A slow log and a partition, so that the node neither times out nor hears of its successor. */
        STALL,
        KILL
    }

    LeaseHolder(Moves moves) {
        this.moves = moves;
        cluster = moves.cluster;
        dice = moves.dice;
        lease = FIRST_LEASE + cluster.length();
    }

    Choice holdThroughAnyFault() {
        return holdThrough(dice.anyOf(List.of(Fault.values())));
    }

    /** Takes a lease, injects a fault, renews the lease at other nodes and the faulty one, and ends the fault. */
    Choice holdThrough(Fault fault) {
        moves.network.isolate(Set.of());
        SteppedNode victim = dice.anyNode(0.9, SteppedNode::leads);
        return moves.complete(victim.name(), new Grant(TTL_SECONDS, lease))
                .then(() -> moves.complete(victim.name(), new Put("holder", "h" + lease, lease, false)))
                .branch(applied -> applied ? outlast(fault, victim) : Choice.none());
    }

    private Choice outlast(Fault fault, SteppedNode victim) {
        return inject(fault, victim.name())
                .then(() ->
                        Choice.times(dice.random().nextInt(2, MAX_RENEWALS) + 1, () -> renewElsewhere(fault, victim)))
                // The node may still believe that it leads, and that the lease has expired.
                .then(() -> renewAt(victim))
                .thenRun(() -> moves.network.isolate(Set.of()))
                .then(() -> complete(fault == Fault.KILL ? StepKind.START : StepKind.SYNC, victim.name()))
                .then(() -> renewAt(dice.anyNode(1, SteppedNode::leads)));
    }

    private Choice renewElsewhere(Fault fault, SteppedNode victim) {
        SteppedNode endpoint = dice.anyNode(1, node -> !node.equals(victim));
        boolean elects = cluster.running().stream().filter(SteppedNode::leads).allMatch(victim::equals);
        return Choice.when(
                        elects,
                        () -> moves.expireLeaderFor(endpoint).then(() -> complete(StepKind.TIMEOUT, endpoint.name())))
                .then(() -> renewAt(endpoint))
                // A keep-alive binds the store only once a commit has shown that its leader was current.
                .then(() -> complete(StepKind.WRITE, endpoint.name()))
                .then(() -> Choice.forEach(
                        cluster.running(),
                        node -> fault == Fault.PAUSE && node.equals(victim)
                                ? Choice.none()
                                : moves.step(StepKind.PAUSE, node.name())));
    }

    private Choice inject(Fault fault, Node victim) {
        return switch (fault) {
            case PARTITION, PAUSE -> {
                moves.network.isolate(Set.of(victim));
                yield Choice.none();
            }
            case KILL -> moves.step(StepKind.STOP, victim);
            // A slow disk has no effect until there is something to sync.
            case SLOW_LOG, SLOW_STATE ->
                Choice.of(ScheduleStep.of(StepKind.HOLD_SYNC, victim).with(fault == Fault.SLOW_STATE ? "state" : ""))
                        .then(() -> complete(StepKind.WRITE, victim));
            case STALL -> inject(Fault.SLOW_LOG, victim).then(() -> inject(Fault.PARTITION, victim));
        };
    }

    private Choice renewAt(SteppedNode node) {
        return moves.complete(node.name(), new KeepAlive(lease));
    }

    private Choice complete(StepKind kind, Node node) {
        return moves.step(kind, node).then(moves::deliverPromptly);
    }
}
