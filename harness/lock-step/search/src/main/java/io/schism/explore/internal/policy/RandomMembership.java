package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Draws the members that the changes of an episode add, promote, prefer and remove. Not thread-safe. */
final class RandomMembership {
    private final PolicyView cluster;
    private final Dice dice;
    private final int minVoters;
    private final Set<Node> learners = new HashSet<>();

    RandomMembership(Dice dice) {
        this.dice = dice;
        cluster = dice.cluster();
        // The rules of Raft cannot be checked once a single voter is left.
        minVoters = dice.chance(0.4) ? 1 : 2;
        if (cluster.shape().learners() > 0) {
            learners.add(ClusterShape.node(cluster.shape().size()));
        }
    }

    /** Returns the step that asks a node for a kind of change, unless the cluster has no member for it. */
    Optional<ScheduleStep> change(StepKind kind, Node node) {
        return switch (kind) {
            case REMOVE -> remove(node);
            case PREFER ->
                Optional.of(ScheduleStep.of(
                        kind, node, dice.anyOf(cluster.runningOrAll()).name()));
            case PROMOTE ->
                Optional.of(dice.anyNode(1, peer -> learners.contains(peer.name()))
                                .name())
                        .filter(learners::contains)
                        .map(learner -> ScheduleStep.of(kind, node, learner));
            default -> grow(kind, node);
        };
    }

    private Optional<ScheduleStep> grow(StepKind kind, Node node) {
        if (cluster.nodeCount() == ScheduleStep.MAX_NODES || cluster.running().size() > ClusterShape.MAX_VOTERS) {
            return Optional.empty();
        }
        Node newcomer = ClusterShape.node(cluster.nodeCount() + 1);
        if (kind == StepKind.REPLACE) {
            return Optional.of(ScheduleStep.of(
                    kind, node, dice.anyOf(cluster.runningOrAll()).name(), newcomer));
        }
        if (kind == StepKind.ADD_LEARNER) {
            learners.add(newcomer);
        }
        return Optional.of(ScheduleStep.of(kind, node, newcomer));
    }

    private Optional<ScheduleStep> remove(Node node) {
        Node member = dice.anyNode(0.3, SteppedNode::leads).name();
        long staying = cluster.membership().stayingVoters().stream()
                .filter(peer -> !peer.name().equals(member))
                .count();
        return staying >= minVoters ? Optional.of(ScheduleStep.of(StepKind.REMOVE, node, member)) : Optional.empty();
    }
}
