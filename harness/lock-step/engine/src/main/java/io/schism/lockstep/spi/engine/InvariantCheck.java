package io.schism.lockstep.spi.engine;

import io.schism.api.spi.process.CrashReport;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.spi.Formats;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The step {@code check-invariants}. A wrong index or file harms a client only after further faults, and a snapshot or
 * an election usually repairs it first. Single-use.
 */
final class InvariantCheck {
    /** Outlasts the timeouts of requests, and the heartbeats that spread the last commit index. */
    private static final int MAX_ROUNDS = 60;

    private final Stepper stepper;
    private final SteppedCluster cluster;

    private record Broken(SteppedNode node, String invariant, String clause) {
        boolean sameInvariantAs(Broken other) {
            return node.equals(other.node) && invariant.equals(other.invariant);
        }
    }

    InvariantCheck(Stepper stepper) {
        this.stepper = stepper;
        cluster = stepper.cluster;
    }

    void run() throws IOException {
        Settling settling = new Settling(stepper, cluster);
        if (!settling.settle()) {
            return;
        }
        Optional<SteppedNode> leader = settling.leader();
        if (leader.isEmpty()) {
            cluster.log.tolerate(Tolerance.WAIVED);
            return;
        }
        List<Broken> broken = inspectMembersOf(leader.get());
        if (!broken.isEmpty()) {
            cluster.log.tolerate(Tolerance.REPEATED);
            awaitRepair(leader.get(), broken);
        }
    }

    private void awaitRepair(SteppedNode leader, List<Broken> first) throws IOException {
        long term = leader.state().term();
        List<Broken> broken = first;
        FairRounds rounds = new FairRounds(stepper, cluster);
        while (!broken.isEmpty() && rounds.count() < MAX_ROUNDS) {
            if (!rounds.next() || !stillLeads(leader, term)) {
                if (!stepper.ended()) {
                    cluster.log.tolerate(Tolerance.WAIVED);
                }
                return;
            }
            List<Broken> earlier = broken;
            broken = inspectMembersOf(leader).stream()
                    .filter(now -> earlier.stream().anyMatch(now::sameInvariantAs))
                    .toList();
        }
        if (!stepper.ended()) {
            broken.forEach(this::report);
        }
    }

    private boolean stillLeads(SteppedNode leader, long term) {
        return leader.running()
                && leader.state().term() == term
                && (leader.leads() || leader.missedOneHeartbeat || cluster.membership.isAlone(leader));
    }

    private List<Broken> inspectMembersOf(SteppedNode leader) throws IOException {
        Set<Node> members = cluster.members(leader);
        List<Broken> broken = new ArrayList<>();
        for (SteppedNode node : stepper.running()) {
            if (members.contains(node.name()) && !node.removalRequested) {
                new TreeMap<>(cluster.driver.brokenInvariants(node.name()))
                        .forEach((invariant, clause) -> broken.add(new Broken(node, invariant, clause)));
            }
        }
        broken.removeIf(each -> each.node().reportedInvariants.contains(each.invariant()));
        return broken;
    }

    private void report(Broken broken) {
        broken.node().reportedInvariants.add(broken.invariant());
        cluster.nonfatalFailures.add(cluster.log.failure(
                SystemFailure.BROKEN_INVARIANT,
                broken.invariant(),
                broken.node().name(),
                "on " + broken.node().name() + ", " + CrashReport.printable(broken.clause()) + ", after "
                        + Formats.count(MAX_ROUNDS, "heartbeat interval") + " without a fault",
                List.of()));
    }
}
