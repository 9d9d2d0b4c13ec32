package io.schism.explore.internal.search;

import io.schism.explore.internal.engine.SteppedNode;
import io.schism.explore.internal.engine.Stepper;
import io.schism.explore.internal.process.Preemption;
import io.schism.explore.internal.schedule.ClusterShape;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.schedule.StepKind;
import io.schism.explore.internal.search.ChangedSites.Relation;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * The tour of races in the changed methods of a Java server. It first learns which operations pass which of their sites.
 * It then parks one thread at a time, runs another operation at that node, and resumes the thread. Most races need no
 * more than that (Lu et al., "Learning from Mistakes", ASPLOS 2008), but random episodes spread their preemptions over
 * thousands of sites. Single-use.
 */
final class RaceTours extends TourPolicy {
    private static final int RACES = 16;
    private static final double INSIDE_SHARE = 0.75;

    /** Enough for a snapshot of several chunks. */
    private static final int TICKS_TO_CATCH_UP = 3;

    private static final Preemption.Chooser NOWHERE = (site, weight) -> false;

    private final ChangedSites sites;

    /** For each site of the change, the operations that have passed it. */
    private final Map<String, List<Operation>> passedBy = new TreeMap<>();

    /** The short actions, which run beside a parked thread. */
    private final List<Action> interruptions = List.of(
            node -> write(),
            node -> apply(StepKind.READ, node),
            node -> apply(StepKind.TICK, node),
            node -> apply(StepKind.COMPACT, node),
            this::changeRole,
            this::transfer);

    private interface Action {
        void at(Node node) throws IOException;
    }

    private record Operation(Action action, boolean atLeader) {}

    RaceTours(Stepper cluster, RandomGenerator random, ChangedSites sites) {
        super(cluster, random);
        this.sites = sites;
    }

    void race() throws IOException {
        List<Action> actions = new ArrayList<>(interruptions);
        actions.addAll(List.of(this::replaceLog, this::changeMembers));
        for (Action action : actions) {
            inOrder(() -> survey(new Operation(action, true)), () -> survey(new Operation(action, false)));
        }
        for (int i = 0; i < RACES && !passedBy.isEmpty(); i++) {
            inOrder(() -> raceAt(drawSite()));
        }
    }

    private void survey(Operation operation) throws IOException {
        Set<String> passed = new TreeSet<>();
        cluster.parkWhere(node -> (site, weight) -> {
            if (sites.relationOf(site) != Relation.NONE) {
                passed.add(site);
            }
            return false;
        });
        run(operation);
        cluster.parkWhere(node -> NOWHERE);
        passed.forEach(site ->
                passedBy.computeIfAbsent(site, first -> new ArrayList<>()).add(operation));
    }

    private String drawSite() {
        Relation preferred = chance(INSIDE_SHARE) ? Relation.INSIDE : Relation.CALL;
        List<String> matching = passedBy.keySet().stream()
                .filter(site -> sites.relationOf(site) == preferred)
                .toList();
        return anyOf(matching.isEmpty() ? List.copyOf(passedBy.keySet()) : matching);
    }

    private void raceAt(String target) throws IOException {
        cluster.parkWhere(node -> parkedNode().isPresent() ? NOWHERE : (site, weight) -> site.equals(target));
        run(anyOf(passedBy.getOrDefault(target, List.of())));
        cluster.parkWhere(node -> NOWHERE);
        Optional<Node> parked = parkedNode();
        if (parked.isPresent()) {
            do {
                anyOf(interruptions).at(parked.get());
                flow();
            } while (chance(0.3));
            apply(StepKind.UNPARK, parked.get());
            flow();
        }
    }

    private Optional<Node> parkedNode() {
        return cluster.running().stream()
                .filter(node -> !node.parked().isEmpty())
                .map(SteppedNode::name)
                .findFirst();
    }

    private void run(Operation operation) throws IOException {
        operation.action().at(operation.atLeader() ? leader() : follower());
        flow();
    }

    /** Lets a leader step down, or a follower campaign. */
    private void changeRole(Node node) throws IOException {
        if (node.equals(leader())) {
            apply(chance(0.5) ? StepKind.STEP_DOWN : StepKind.TIMEOUT, node);
        } else {
            campaign(anyNode(1, candidate -> candidate.name().equals(node)), leader());
        }
    }

    private void transfer(Node node) throws IOException {
        apply(StepKind.TRANSFER, leader(), node.equals(leader()) ? follower() : node);
    }

    /** Truncates the log of a leader, or replaces that of a follower with a snapshot. */
    private void replaceLog(Node node) throws IOException {
        if (node.equals(leader())) {
            depose(node, 1);
            network.isolate(Set.of());
        } else {
            leaveBehind(node, this::burst);
            cluster.apply(ScheduleStep.of(StepKind.HEAL_LINK, leader(), node));
        }
        for (int i = 0; i < TICKS_TO_CATCH_UP; i++) {
            apply(StepKind.TICK, leader());
            flow();
        }
    }

    /** Adds a voter and removes it again, for as long as there are unused nodes. */
    private void changeMembers(Node unused) throws IOException {
        if (cluster.nodeCount() < ScheduleStep.MAX_NODES) {
            Node newcomer = ClusterShape.node(cluster.nodeCount() + 1);
            addAndJoin(leader(), newcomer);
            apply(StepKind.REMOVE, leader(), newcomer);
        }
    }
}
