package io.schism.explore.internal.search;

import io.schism.lockstep.spi.engine.HeldMessages.Held;
import io.schism.lockstep.spi.engine.SteppedNode;
import io.schism.lockstep.spi.engine.Stepper;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Proceeds in rounds: perhaps change the partition, prompt one node, perhaps hand it late messages, and then deliver
 * messages up to a random point. Elections and commits mostly complete, so that episodes reach deep states.
 */
final class Rounds extends Policy {
    private static final int MAX_DELIVERIES = 60;
    private static final int MAX_CAMPAIGNS = 3;
    private static final int MAX_BACKLOG = 8;

    private final double repartitions = oneOf(0.2, 0.5);
    private final double interruptions = oneOf(0.03, 0.1, 0.25);
    private final double interruptionsOnChange = oneOf(0.05, 0.15, 0.35);
    /** How often the messages that a round has left are lost, so that logs differ and requests stay open. */
    private final double abandonment = oneOf(0.2, 0.7);

    private final double bursts = oneOf(0.1, 0.3, 0.6);
    private final double rivalry = oneOf(0, 0.1, 0.4);
    private final double backlog = oneOf(0.5, 0.85);
    private final double overlap = oneOf(0, 0.4);
    private final double lateness = oneOf(0.1, 0.3, 0.6);

    /** How often a leader is isolated just before a request, which then stays unresolved in its log. */
    private final double stranding = oneOf(0, 0.15, 0.4);

    /** How often a node that has just rebuilt its state campaigns at once, before a leader can repair any damage. */
    private final double succession = oneOf(0, 0.3, 0.7);

    private final Map<Node, Integer> rebuildsSeen = new HashMap<>();

    Rounds(Stepper cluster, RandomGenerator random, Set<ExtraSteps> extras) {
        super(cluster, random, extras);
    }

    @Override
    void next() throws IOException {
        network.resetBlockedLinks();
        if (chance(hasLeader() || hasCandidate() ? repartitions : 0.8)) {
            repartition();
        }
        followUp(0.4);
        Optional<SteppedNode> successor = justRebuilt().filter(rebuilt -> chance(succession));
        StepKind kind = successor.isPresent() ? StepKind.TIMEOUT : drawKind();
        SteppedNode node = successor.orElseGet(() -> drawNode(kind));
        boolean stranded = node.leads() && kind.isRequest() && chance(stranding);
        if (stranded) {
            isolateWithAllies(node.name());
        }
        if (kind == StepKind.TIMEOUT) {
            campaign(node);
        } else {
            act(kind, node.name());
            while (kind.isRequest() && chance(bursts)) {
                act(kind, node.name());
            }
        }
        if (stranded) {
            flushBacklog(node);
        }
        Node receiver =
                chance(0.5) ? node.name() : anyNode(0.3, SteppedNode::leads).name();
        for (boolean late = chance(lateness); late; late = chance(backlog)) {
            deliverLate(receiver);
        }
        if (!chance(overlap) && !flow() && chance(abandonment)) {
            network.delayAll();
        }
    }

    /**
     * Lets the nodes that wait for a response retry, and hands an isolated leader many late messages. It must not take
     * any of them for a response to what it has just sent.
     */
    private void flushBacklog(SteppedNode leader) throws IOException {
        for (SteppedNode peer : cluster.running()) {
            if (!peer.equals(leader) && cluster.hasOpenRequest(peer)) {
                apply(StepKind.PAUSE, peer.name());
            }
        }
        for (int i = random.nextInt(MAX_BACKLOG); i > 0; i--) {
            deliverLate(leader.name());
        }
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

    private void campaign(SteppedNode candidate) throws IOException {
        int attempts = 0;
        do {
            expireLeaderFor(candidate);
            apply(StepKind.TIMEOUT, candidate.name());
            SteppedNode rival = anyNode(1, peer -> !peer.equals(candidate) && !peer.leads());
            if (!rival.equals(candidate) && chance(rivalry)) {
                apply(StepKind.TIMEOUT, rival.name());
            }
        } while (++attempts < MAX_CAMPAIGNS && chance(0.7) && flow() && !candidate.leads());
    }

    /** Delivers messages, and returns whether it went on until none was left. */
    private boolean flow() throws IOException {
        for (int i = 0; i < MAX_DELIVERIES && !cluster.ended(); i++) {
            List<Held> heads = network.deliverable();
            if (heads.isEmpty()) {
                return true;
            }
            Held next = anyOf(heads);
            // Elections are interrupted less often, because all that follows depends on them.
            boolean interrupted = chance(next.message().kind().contains("vote") ? interruptions / 4 : interruptions);
            if (interrupted || (!network.delays(next) && deliver(next) && chance(interruptionsOnChange))) {
                return false;
            }
        }
        return false;
    }
}
