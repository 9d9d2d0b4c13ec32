package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The scenarios that test membership changes. Single-use. */
final class MembershipScenarios extends ScenarioSteps {
    MembershipScenarios(ChoicePlayer player, RandomGenerator random) {
        super(player, random);
    }

    /** A new member must campaign, lead and recover like the others. */
    void replaceLeader() throws IOException {
        Node newcomer = ClusterShape.node(cluster.nodeCount() + 1);
        inOrder(() -> administer(StepKind.TRANSFER), () -> add(newcomer));
        if (cluster.membership().stayingVoters().size() > cluster.shape().voters()) {
            inOrder(
                    () -> step(StepKind.HEAL, "campaign"),
                    () -> transferTo(newcomer),
                    () -> restartAll(StepKind.CRASH),
                    this::ageConnections,
                    () -> request(StepKind.REMOVE, leader(), leader()));
        }
    }

    /** A member that has missed an addition must catch up from the new member, which it does not know yet. */
    void followUnknownLeader() throws IOException {
        ageConnections();
        Node former = leader();
        Node lagging = follower();
        Node newcomer = ClusterShape.node(cluster.nodeCount() + 1);
        inOrder(() -> {
            network.isolate(Set.of(lagging));
            addAndJoin(former, newcomer);
            request(StepKind.TRANSFER, former, newcomer);
            network.isolate(Set.of());
        });
    }

    /** A member must learn of changes from snapshots, lead with the new members, and remember them after a restart. */
    void missChanges() throws IOException {
        ageConnections();
        Node lagging = follower();
        Node newcomer = ClusterShape.node(cluster.nodeCount() + 1);
        inOrder(
                () -> miss(lagging, () -> addAndJoin(leader(), newcomer)),
                () -> miss(lagging, () -> request(StepKind.REMOVE, leader(), otherFollower(lagging))),
                () -> transferTo(lagging),
                () -> apply(StepKind.CRASH, lagging));
    }

    private void miss(Node lagging, Stage change) throws IOException {
        network.isolate(Set.of(lagging));
        change.run();
        leaveBehind(lagging);
        network.isolate(Set.of());
    }

    private void add(Node newcomer) throws IOException {
        ageConnections();
        request(StepKind.ADD_VOTER, leader(), newcomer);
    }

    /** Adds a learner that needs a snapshot, and removes another without promoting it. */
    void addLearners() throws IOException {
        burst();
        apply(StepKind.COMPACT, leader());
        inOrder(() -> administer(StepKind.ADD_LEARNER));
        Node learner = ClusterShape.node(cluster.nodeCount() + 1);
        inOrder(
                () -> request(StepKind.ADD_LEARNER, leader(), learner),
                () -> restartAll(StepKind.CRASH),
                () -> request(StepKind.REMOVE, leader(), learner));
    }

    /**
     * A learner may take its role only when it restarts, and a promotion must survive the next restart.
     * Only some systems forward the request, so the leader gets it too.
     */
    void promoteLearner() throws IOException {
        ageConnections();
        Node learner = ClusterShape.node(cluster.nodeCount() + 1);
        inOrder(
                () -> request(StepKind.ADD_LEARNER, leader(), learner),
                () -> apply(StepKind.CRASH, learner),
                () -> request(StepKind.PROMOTE, follower(), learner),
                () -> request(StepKind.PROMOTE, leader(), learner),
                () -> restartAll(StepKind.RESTART));
    }

    private void request(StepKind change, Node receiver, Node member) throws IOException {
        apply(change, receiver, member);
        flow();
    }

    /** A member must forget a change that was truncated from its log, even if it leads again. */
    void loseChange() throws IOException {
        ageConnections();
        Node former = leader();
        inOrder(() -> {
            apply(StepKind.REMOVE, former, follower());
            strand(former);
        });
        inOrder(() -> transferTo(former));
    }

    /** Elections, reads and membership changes all have a special case for a single voter. */
    void shrinkAndGrow() throws IOException {
        inOrder(() -> administer(StepKind.ADD_VOTER));
        for (int voters = cluster.shape().voters(); voters > 1; voters--) {
            inOrder(() -> administer(StepKind.REMOVE));
        }
        Node last = dice.anyOf(cluster.membership().stayingVoters()).name();
        apply(StepKind.STEP_DOWN, last);
        serve(last);
        administer(StepKind.ADD_VOTER);
    }

    /** Neither majority suffices to commit or elect, even for a leader that belongs to only one of them. */
    void interruptJointConsensus() throws IOException {
        write();
        Node former = leader();
        Node newcomer = ClusterShape.node(cluster.nodeCount() + 1);
        network.block((from, to) -> to.equals(former) && !from.equals(newcomer));
        apply(StepKind.REPLACE, former, follower(), newcomer);
        flow();
        write();
        network.isolate(Set.of(former));
        campaign(dice.anyNode(1, node -> node.name().equals(newcomer)), former);
    }
}
