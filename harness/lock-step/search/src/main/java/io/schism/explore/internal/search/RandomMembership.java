package io.schism.explore.internal.search;

import io.schism.lockstep.spi.engine.SteppedNode;
import io.schism.lockstep.spi.engine.Stepper;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/** Draws the members that the changes of a {@link Policy} add, promote, prefer and remove. Not thread-safe. */
final class RandomMembership {
    private final Policy policy;
    private final Stepper cluster;

    /** How often a change gets a ready leader and a newcomer that catches up, and so reaches the log. */
    private final double smoothChanges;

    private final int minVoters;
    private final Set<Node> learners = new HashSet<>();

    RandomMembership(Policy policy, Stepper cluster, double smoothChanges) {
        this.policy = policy;
        this.cluster = cluster;
        this.smoothChanges = smoothChanges;
        // The rules of Raft cannot be checked once a single voter is left.
        minVoters = policy.chance(0.4) ? 1 : 2;
        if (cluster.shape().learners() > 0) {
            learners.add(ClusterShape.node(cluster.shape().size()));
        }
    }

    /** Asks a node, or else the leader, for a kind of change. */
    void reconfigure(StepKind kind, Node node) throws IOException {
        boolean smooth = policy.chance(smoothChanges);
        if (smooth) {
            policy.deliverPromptly(held -> true);
            // A rejected addition uses up a node, and a rejected removal keeps one from crashing.
            if (!policy.hasLeader()) {
                return;
            }
        }
        Node target = smooth ? policy.anyNode(1, SteppedNode::leads).name() : node;
        Node newcomer = ClusterShape.node(cluster.nodeCount() + 1);
        switch (kind) {
            case REMOVE -> remove(target);
            case PREFER ->
                policy.apply(kind, target, policy.anyOf(cluster.runningOrAll()).name());
            case PROMOTE -> {
                Node learner = policy.anyNode(1, peer -> learners.contains(peer.name()))
                        .name();
                if (learners.contains(learner)) {
                    policy.apply(kind, target, learner);
                }
            }
            default -> grow(kind, target);
        }
        if (smooth) {
            policy.deliverPromptly(held -> held.message().to().equals(newcomer)
                    || held.message().from().equals(newcomer));
        }
    }

    private void grow(StepKind kind, Node node) throws IOException {
        if (cluster.nodeCount() == ScheduleStep.MAX_NODES || cluster.running().size() > ClusterShape.MAX_VOTERS) {
            return;
        }
        Node newcomer = ClusterShape.node(cluster.nodeCount() + 1);
        if (kind == StepKind.REPLACE) {
            policy.apply(kind, node, policy.anyOf(cluster.runningOrAll()).name(), newcomer);
            return;
        }
        if (kind == StepKind.ADD_LEARNER) {
            learners.add(newcomer);
        }
        policy.apply(kind, node, newcomer);
    }

    private void remove(Node node) throws IOException {
        Node member = policy.anyNode(0.3, SteppedNode::leads).name();
        long staying = cluster.membership().stayingVoters().stream()
                .filter(peer -> !peer.name().equals(member))
                .count();
        if (staying >= minVoters) {
            policy.apply(StepKind.REMOVE, node, member);
        }
    }
}
