package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.engine.cluster.HeldMessages.Held;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Proceeds in rounds: perhaps change the partition, prompt one node, perhaps hand it late messages, and then deliver
 * messages up to a random point. Elections and commits mostly complete, so that episodes reach deep states.
 */
final class Rounds extends Policy {
    private static final int MAX_DELIVERIES = 60;
    private static final int MAX_CAMPAIGNS = 3;
    private static final int MAX_BACKLOG = 8;

    private final double repartitions = dice.oneOf(0.2, 0.5);
    private final double interruptions = dice.oneOf(0.03, 0.1, 0.25);
    private final double interruptionsOnChange = dice.oneOf(0.05, 0.15, 0.35);
    /** How often the messages that a round has left are lost, so that logs differ and requests stay open. */
    private final double abandonment = dice.oneOf(0.2, 0.7);

    private final double bursts = dice.oneOf(0.1, 0.3, 0.6);
    private final double rivalry = dice.oneOf(0, 0.1, 0.4);
    private final double backlog = dice.oneOf(0.5, 0.85);
    private final double overlap = dice.oneOf(0, 0.4);
    private final double lateness = dice.oneOf(0.1, 0.3, 0.6);

    /** How often a leader is isolated just before a request, which then stays unresolved in its log. */
    private final double stranding = dice.oneOf(0, 0.15, 0.4);

    /** How often a node that has just rebuilt its state campaigns at once, before a leader can repair any damage. */
    private final double succession = dice.oneOf(0, 0.3, 0.7);

    private final Map<Node, Integer> rebuildsSeen = new HashMap<>();

    Rounds(Moves moves) {
        super(moves);
    }

    @Override
    Choice next() {
        network.resetBlockedLinks();
        if (dice.chance(network.hasLeader() || network.hasCandidate() ? repartitions : 0.8)) {
            network.repartition();
        }
        return followUp(0.4)
                .then(this::prompt)
                .thenIf(() -> !dice.chance(overlap), () -> flow(MAX_DELIVERIES).orElse(this::abandon));
    }

    private Choice prompt() {
        Optional<SteppedNode> successor = justRebuilt().filter(rebuilt -> dice.chance(succession));
        StepKind kind = successor.isPresent() ? StepKind.TIMEOUT : moves.drawKind();
        SteppedNode node = successor.orElseGet(() -> moves.drawNode(kind));
        boolean stranded = node.leads() && kind.isRequest() && dice.chance(stranding);
        if (stranded) {
            network.isolateWithAllies(node.name());
        }
        Choice prompt = kind == StepKind.TIMEOUT
                ? campaign(node, MAX_CAMPAIGNS)
                : Choice.repeat(() -> moves.act(kind, node.name()), () -> kind.isRequest() && dice.chance(bursts));
        return prompt.thenIf(() -> stranded, () -> flushBacklog(node)).then(() -> deliverLate(node));
    }

    private Choice deliverLate(SteppedNode prompted) {
        SteppedNode receiver = dice.chance(0.5) ? prompted : dice.anyNode(0.3, SteppedNode::leads);
        return dice.chance(lateness)
                ? Choice.repeat(() -> moves.deliverLate(receiver.name()), () -> dice.chance(backlog))
                : Choice.none();
    }

    private Choice abandon() {
        if (dice.chance(abandonment)) {
            network.delayAll();
        }
        return Choice.none();
    }

    /**
     * Lets the nodes that wait for a response retry, and hands an isolated leader many late messages. It must not take
     * any of them for a response to what it has just sent.
     */
    private Choice flushBacklog(SteppedNode leader) {
        return Choice.forEach(
                        cluster.running(),
                        peer -> !peer.equals(leader) && cluster.hasOpenRequest(peer)
                                ? moves.step(StepKind.PAUSE, peer.name())
                                : Choice.none())
                .then(() -> Choice.times(dice.random().nextInt(MAX_BACKLOG), () -> moves.deliverLate(leader.name())));
    }

    /** Returns a follower that has restarted, truncated its log or installed a snapshot since the last call. */
    private Optional<SteppedNode> justRebuilt() {
        Optional<SteppedNode> found = Optional.empty();
        for (SteppedNode node : cluster.running()) {
            if (node.rebuilds() > rebuildsSeen.getOrDefault(node.name(), 0) && !node.leads()) {
                found = Optional.of(node);
            }
            rebuildsSeen.put(node.name(), node.rebuilds());
        }
        return found;
    }

    private Choice campaign(SteppedNode candidate, int attempts) {
        Supplier<Choice> again = () -> flow(MAX_DELIVERIES)
                .branch(drained -> drained && !candidate.leads() ? campaign(candidate, attempts - 1) : Choice.none());
        return moves.expireLeaderFor(candidate)
                .then(() -> moves.step(StepKind.TIMEOUT, candidate.name()))
                .then(() -> rival(candidate))
                .thenIf(() -> attempts > 1 && dice.chance(0.7), again);
    }

    private Choice rival(SteppedNode candidate) {
        SteppedNode rival = dice.anyNode(1, peer -> !peer.equals(candidate) && !peer.leads());
        return !rival.equals(candidate) && dice.chance(rivalry)
                ? moves.step(StepKind.TIMEOUT, rival.name())
                : Choice.none();
    }

    /** Delivers messages. The outcome is whether it has gone on until none was left. */
    private Choice flow(int limit) {
        if (limit == 0 || cluster.ended()) {
            return Choice.none();
        }
        List<Held> heads = network.deliverable();
        if (heads.isEmpty()) {
            return Choice.outcome(true);
        }
        Held next = dice.anyOf(heads);
        // Elections are interrupted less often, because all that follows depends on them.
        if (dice.chance(next.message().kind().contains("vote") ? interruptions / 4 : interruptions)) {
            return Choice.none();
        }
        return Choice.when(!network.delays(next), () -> moves.deliver(next))
                .branch(changed -> changed && dice.chance(interruptionsOnChange) ? Choice.none() : flow(limit - 1));
    }
}
