package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.engine.cluster.HeldMessages.Held;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.schedule.StepKind;
import java.util.List;

/** Draws every step on its own, so that requests, timeouts and crashes land in the middle of any exchange. */
final class SingleSteps extends Policy {
    /** How many deliverable messages weigh as much as all other steps. */
    private final double actions = dice.oneOf(0.5, 1.5, 3);

    /** Whether links keep their order, except for late messages. */
    private final boolean inOrder = dice.chance(0.5);

    private final double lateness = dice.oneOf(0, 0.03, 0.1);
    private final double repartitions = dice.oneOf(0.01, 0.04);
    private final double repartitionsOnChange = dice.oneOf(0, 0.15, 0.4);

    /** How often a node times out during another's election. Otherwise few elections would ever end. */
    private final double rivalry = dice.oneOf(0.03, 0.1, 0.3);

    SingleSteps(Moves moves) {
        super(moves);
    }

    @Override
    Choice next() {
        return followUp(0.08).then(this::step).branch(changed -> {
            if (dice.chance(changed ? repartitionsOnChange : repartitions)) {
                network.resetBlockedLinks();
                network.repartition();
            }
            return Choice.none();
        });
    }

    /** The outcome is whether a timely message has changed the state of its receiver. */
    private Choice step() {
        List<Held> heads = inOrder ? network.deliverable() : network.recent();
        if (dice.chance(lateness)) {
            return moves.deliverLate(dice.anyNode(0.5, SteppedNode::leads).name())
                    .then(Choice::none);
        } else if (dice.chance(actions / (actions + heads.size()))) {
            return prompt(heads.stream().anyMatch(held -> held.message().kind().contains("vote")))
                    .then(Choice::none);
        }
        Held next = dice.anyOf(heads);
        return network.delays(next) ? Choice.none() : moves.deliver(next);
    }

    private Choice prompt(boolean duringElection) {
        StepKind kind = moves.drawKind();
        SteppedNode node = moves.drawNode(kind);
        if (kind != StepKind.TIMEOUT) {
            return moves.act(kind, node.name());
        }
        return dice.chance(duringElection ? rivalry : 0.5)
                ? moves.expireLeaderFor(node).then(() -> moves.act(kind, node.name()))
                : Choice.none();
    }
}
