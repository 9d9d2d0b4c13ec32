package io.schism.explore.internal.policy;

import io.schism.explore.internal.policy.ChangedSites.Relation;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.process.Preemption;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The scenario that looks for races in the changed methods of a Java library. It first records which operations pass
 * which sites of those methods. It then parks one thread at a time, runs other operations, and resumes the thread. That
 * exposes most races (Lu et al., "Learning from Mistakes", ASPLOS 2008), whereas random episodes spread their
 * preemptions over thousands of sites. Single-use.
 */
final class RaceScenarios extends ScenarioSteps {
    private static final int RACES = 16;
    private static final double INSIDE_SHARE = 0.75;

    /** A race needs one conflicting operation and others rarely prevent it, so each parked thread meets several. */
    private static final double REQUEST_RATE = 0.7;

    private static final double ROLE_CHANGE_RATE = 0.4;

    /** How often a follower needs a snapshot during a race, which keeps further threads of the leader busy. */
    private static final double BACKLOG_RATE = 0.3;

    /** A change of members takes as many steps as all other operations, and its node slows down the later ones. */
    private static final double MEMBERSHIP_RATE = 0.3;

    /** Enough for a snapshot of several chunks. */
    private static final int TICKS_TO_CATCH_UP = 3;

    /** False for a single voter, whose role never changes. */
    private final boolean replicated;

    private final ChangedSites sites;

    /** For each site of the change, the operations that have passed it, the shortest first. */
    private final Map<String, List<Passage>> passedBy = new TreeMap<>();

    private final Map<String, Integer> attempts = new HashMap<>();

    /** An operation, and whether it has passed a site at a leader or at another node. */
    private record Passage(Stage operation, boolean atLeader) {}

    RaceScenarios(ChoicePlayer player, RandomGenerator random, ChangedSites sites) {
        super(player, random);
        this.sites = sites;
        replicated = cluster.shape().voters() > 1;
    }

    void race() throws IOException {
        inOrder(() -> {
            for (Stage operation : shortOperations()) {
                survey(operation);
            }
        });
        if (replicated) {
            inOrder(
                    () -> survey(() -> transfer(leader())),
                    () -> survey(() -> changeRole(leader())),
                    () -> survey(() -> changeRole(follower())),
                    () -> survey(this::truncateLog),
                    () -> survey(() -> installSnapshot(follower())));
            if (dice.chance(MEMBERSHIP_RATE)
                    || passedBy.keySet().stream().noneMatch(site -> sites.relationOf(site) == Relation.INSIDE)) {
                inOrder(() -> survey(this::changeMembers));
            }
        }
        for (int i = 0; i < RACES && !passedBy.isEmpty(); i++) {
            inOrder(() -> raceAt(drawSite()));
        }
    }

    /** Returns the operations after which the cluster need not settle. */
    private List<Stage> shortOperations() {
        return List.of(
                this::write,
                () -> apply(StepKind.TICK, leader()),
                () -> apply(StepKind.TICK, follower()),
                () -> apply(StepKind.READ, leader()),
                () -> apply(StepKind.READ, follower()),
                () -> apply(StepKind.COMPACT, leader()),
                () -> apply(StepKind.COMPACT, follower()));
    }

    /** Sets up the state in which a thread is then parked. */
    private void prepareRace() throws IOException {
        if (replicated && dice.chance(BACKLOG_RATE)) {
            leaveBehind(follower(), this::burst);
        }
    }

    /** Draws the requests that run while a thread of a node is parked. */
    private List<Stage> drawRequests(Node node) {
        return Stream.<Stage>of(
                        this::write,
                        this::readEverywhere,
                        () -> apply(StepKind.TICK, node),
                        () -> apply(StepKind.COMPACT, node))
                .filter(request -> dice.chance(REQUEST_RATE))
                .toList();
    }

    /** Ends a race. No write follows until the cluster has settled, because it would make up for a lost wake-up. */
    private void resume(Node node) throws IOException {
        apply(StepKind.UNPARK, node);
        flow();
    }

    private void survey(Stage operation) throws IOException {
        runWith(operation, node -> {
            Passage passage = new Passage(operation, node.leads());
            return (site, weight) -> {
                addPassage(site, passage);
                return false;
            };
        });
    }

    private void addPassage(String site, Passage passage) {
        if (sites.relationOf(site) != Relation.NONE) {
            List<Passage> known = passedBy.computeIfAbsent(site, first -> new ArrayList<>());
            if (!known.contains(passage)) {
                known.add(passage);
            }
        }
    }

    private void runWith(Stage operation, Function<SteppedNode, Preemption.Chooser> choosers) throws IOException {
        take(new Choice.ParkWhere(choosers));
        operation.run();
        flow();
        take(new Choice.ParkWhere(node -> Preemption.Chooser.NOWHERE));
    }

    /** Draws without replacement. */
    private String drawSite() {
        Relation preferred = dice.chance(INSIDE_SHARE) ? Relation.INSIDE : Relation.CALL;
        String drawn = Collections.min(
                shuffled(passedBy.keySet()),
                Comparator.comparing((String site) -> sites.relationOf(site) != preferred)
                        .thenComparing(site -> attempts.getOrDefault(site, 0)));
        attempts.merge(drawn, 1, Integer::sum);
        return drawn;
    }

    private void raceAt(String target) throws IOException {
        List<Passage> passages = passedBy.getOrDefault(target, List.of());
        Passage passage = dice.chance(0.5) ? passages.get(0) : dice.anyOf(passages);
        prepareRace();
        // A leader usually reaches a site first, so a follower gets its turn only if the leader is left out.
        runWith(
                passage.operation(),
                node -> parkedNode().isEmpty() && (passage.atLeader() || !node.leads())
                        ? (site, weight) -> site.equals(target)
                        : Preemption.Chooser.NOWHERE);
        Optional<Node> parked = parkedNode();
        if (parked.isPresent()) {
            interrupt(parked.get());
            resume(parked.get());
        }
    }

    private void interrupt(Node node) throws IOException {
        for (Stage request : shuffled(drawRequests(node))) {
            request.run();
            flow();
        }
        if (replicated && dice.chance(ROLE_CHANGE_RATE)) {
            dice.anyOf(List.<Stage>of(() -> changeRole(node), () -> transfer(node)))
                    .run();
            flow();
        }
    }

    private <T> List<T> shuffled(Collection<T> values) {
        List<T> copy = new ArrayList<>(values);
        Collections.shuffle(copy, new Random(dice.random().nextLong()));
        return copy;
    }

    private Optional<Node> parkedNode() {
        return cluster.running().stream()
                .filter(node -> !node.parked().isEmpty())
                .map(SteppedNode::name)
                .findFirst();
    }

    private void readEverywhere() throws IOException {
        for (SteppedNode node : cluster.membership().stayingVoters()) {
            apply(StepKind.READ, node.name());
        }
    }

    /** Lets a leader step down, or a follower campaign. */
    private void changeRole(Node node) throws IOException {
        if (node.equals(leader())) {
            apply(dice.chance(0.5) ? StepKind.STEP_DOWN : StepKind.TIMEOUT, node);
        } else {
            campaign(dice.anyNode(1, candidate -> candidate.name().equals(node)), leader());
        }
    }

    private void transfer(Node node) throws IOException {
        apply(StepKind.TRANSFER, leader(), node.equals(leader()) ? follower() : node);
    }

    private void truncateLog() throws IOException {
        depose(leader(), 1);
        network.isolate(Set.of());
        tickLeader();
    }

    private void installSnapshot(Node follower) throws IOException {
        leaveBehind(follower, this::burst);
        take(ScheduleStep.of(StepKind.HEAL_LINK, leader(), follower));
        tickLeader();
    }

    private void tickLeader() throws IOException {
        for (int i = 0; i < TICKS_TO_CATCH_UP; i++) {
            apply(StepKind.TICK, leader());
            flow();
        }
    }

    /** Adds a voter and removes it again, for as long as there are unused nodes. */
    private void changeMembers() throws IOException {
        if (cluster.nodeCount() < ScheduleStep.MAX_NODES) {
            Node newcomer = ClusterShape.node(cluster.nodeCount() + 1);
            addAndJoin(leader(), newcomer);
            apply(StepKind.REMOVE, leader(), newcomer);
        }
    }
}
