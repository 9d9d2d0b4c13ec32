package io.schism.explore.internal.search;

import io.schism.lockstep.spi.engine.HeldMessages.Held;
import io.schism.lockstep.spi.engine.SteppedNode;
import io.schism.lockstep.spi.engine.Stepper;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.StepKind;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Draws every step on its own, so that requests, timeouts and crashes land in the middle of any exchange. */
final class SingleSteps extends Policy {
    /** How many deliverable messages weigh as much as all other steps. */
    private final double actions = oneOf(0.5, 1.5, 3);

    /** Whether links keep their order, except for late messages. */
    private final boolean inOrder = chance(0.5);

    private final double lateness = oneOf(0, 0.03, 0.1);
    private final double repartitions = oneOf(0.01, 0.04);
    private final double repartitionsOnChange = oneOf(0, 0.15, 0.4);

    /** How often a node times out during another's election. Otherwise few elections would ever end. */
    private final double rivalry = oneOf(0.03, 0.1, 0.3);

    SingleSteps(Stepper cluster, RandomGenerator random, Set<ExtraSteps> extras) {
        super(cluster, random, extras);
    }

    @Override
    void next() throws IOException {
        followUp(0.08);
        List<Held> heads = inOrder ? network.deliverable() : network.recent();
        boolean changed = false;
        if (chance(lateness)) {
            deliverLate(anyNode(0.5, SteppedNode::leads).name());
        } else if (chance(actions / (actions + heads.size()))) {
            prompt(heads.stream().anyMatch(held -> held.message().kind().contains("vote")));
        } else {
            Held next = anyOf(heads);
            changed = !network.delays(next) && deliver(next);
        }
        if (chance(changed ? repartitionsOnChange : repartitions)) {
            network.resetBlockedLinks();
            repartition();
        }
    }

    private void prompt(boolean duringElection) throws IOException {
        StepKind kind = drawKind();
        SteppedNode node = drawNode(kind);
        if (kind != StepKind.TIMEOUT) {
            act(kind, node.name());
        } else if (chance(duringElection ? rivalry : 0.5)) {
            expireLeaderFor(node);
            act(kind, node.name());
        }
    }
}
