package io.schism.lockstep.spi.engine.episode;

import io.schism.lockstep.LockStep.Guarantee;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.SteppedClients.Invocation;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.engine.steps.StepRunner;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.run.Incident.StallKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The steps {@code check-failover} and {@code check-stability}. {@code heal} requires progress only once all
 * faults have ended, and accepts any number of elections. Not thread-safe.
 */
final class LeaderChecks {
    /** A majority must remain without the leader, or without the follower that times out. */
    static final int MIN_VOTERS = 3;

    /** For how many of the shortest election timeouts no voter may campaign. A randomized one is at most two. */
    private static final int QUIET_TIMEOUTS = 3;

    private final StepRunner steps;
    private final ClusterState state;

    /** The number of rounds in {@link #QUIET_TIMEOUTS}. */
    private final int period;

    LeaderChecks(StepRunner steps) {
        this.steps = steps;
        state = steps.state();
        period = QUIET_TIMEOUTS
                * (int) state.servers()
                        .electionTimeout()
                        .dividedBy(state.servers().tick());
    }

    /** Isolates the leader with a pending write and read, and reconnects it once the others have served a write. */
    void checkFailover() throws IOException {
        List<SteppedNode> voters = new Settling(steps).awaitHealthyVoters(MIN_VOTERS);
        if (voters.isEmpty()) {
            return;
        } else if (state.membership().mayHavePriorities() && !state.guarantees().contains(Guarantee.PRE_VOTES)) {
            // A candidate awaits the preferred voter for a whole timeout, in which a rival usually raises the term.
            state.log().tolerate(Tolerance.WAIVED);
            return;
        }
        SteppedNode isolated = SteppedNode.leaderAmong(voters).orElseThrow();
        List<SteppedNode> majority =
                voters.stream().filter(voter -> !voter.equals(isolated)).toList();
        int campaigns = isolated.role().campaigns();
        FairRounds rounds = new FairRounds(steps);
        state.log().milestone(isolated.name() + " was isolated");
        steps.applyToLinks(StepKind.CUT, isolated.name());
        List<Invocation> pending = List.of(steps.call(StepKind.WRITE, isolated), steps.call(StepKind.READ, isolated));

        List<Invocation> writes = new ArrayList<>();
        while (rounds.next(StepKind.TICK)) {
            breakTie(majority, rounds);
            Optional<SteppedNode> successor = SteppedNode.leaderAmong(majority);
            if (writes.stream().noneMatch(Invocation::succeeded)) {
                if (successor.isPresent() && rounds.attempts()) {
                    writes.add(steps.call(StepKind.WRITE, successor.get()));
                }
            } else if (omissionOf(isolated, campaigns, pending).isEmpty()) {
                break;
            }
        }
        if (steps.ended()) {
            return;
        }
        Optional<String> omission = omissionOf(isolated, campaigns, pending);
        if (writes.stream().noneMatch(Invocation::succeeded)) {
            rounds.reportStall(
                    StallKind.NO_FAILOVER,
                    names(majority),
                    "the leader " + isolated.name() + " was isolated, and the majority served no write"
                            + OwedRequests.lastError(writes));
        } else if (omission.isPresent()) {
            rounds.reportStall(
                    StallKind.ISOLATED_LEADER,
                    List.of(isolated.name()),
                    "the leader " + isolated.name() + " was isolated, and did not " + omission.get());
        }
        steps.applyToLinks(StepKind.HEAL_LINK, isolated.name());
    }

    /** Returns what an isolated leader has yet to do. Only a new campaign proves that it has stepped down. */
    private Optional<String> omissionOf(SteppedNode isolated, int campaigns, List<Invocation> pending) {
        if (state.guarantees().contains(Guarantee.CHECKS_QUORUM)
                && isolated.role().campaigns() == campaigns) {
            return Optional.of("step down and campaign");
        }
        return pending.stream()
                .filter(call ->
                        call.response().isEmpty() && state.guarantees().contains(Guarantee.ANSWERS_EVERY_REQUEST))
                .map(call -> "respond to " + call.describe())
                .findFirst();
    }

    /** Lock-step pins the randomized timeouts of native servers, which could split the vote forever. */
    private void breakTie(List<SteppedNode> voters, FairRounds rounds) throws IOException {
        if (rounds.count() % period == 0
                && voters.stream()
                        .noneMatch(voter -> voter.leads() || voter.role().missedOneHeartbeat())) {
            SteppedNode first = voters.get(rounds.count() / period % voters.size());
            steps.perform(ScheduleStep.of(StepKind.TIMEOUT, first.name()));
            steps.drain();
        }
    }

    void checkStability() throws IOException {
        List<SteppedNode> voters = new Settling(steps).awaitHealthyVoters(MIN_VOTERS);
        if (!voters.isEmpty()) {
            awaitStableLeader(voters);
        }
    }

    /** Waits for a period without a campaign, at the end of which the leader withstands a pre-vote. */
    void awaitStableLeader(List<SteppedNode> voters) throws IOException {
        FairRounds rounds = new FairRounds(steps);
        String cause = "no leader kept its followers from campaigning for " + QUIET_TIMEOUTS + " election timeouts";
        int campaigns = campaignsOf(voters);
        int quietSince = 0;
        while (rounds.next(StepKind.TICK)) {
            breakTie(voters, rounds);
            Optional<SteppedNode> leader = SteppedNode.leaderAmong(voters);
            if (campaignsOf(voters) > campaigns) {
                campaigns = campaignsOf(voters);
                quietSince = rounds.count();
            } else if (leader.isPresent() && rounds.count() - quietSince >= period) {
                if (withstandsPreVote(leader.get(), voters)) {
                    return;
                }
                cause = "every pre-vote of a single follower deposed a healthy leader";
            }
        }
        if (!steps.ended()) {
            rounds.reportStall(StallKind.UNSTABLE_LEADER, names(voters), cause);
        }
    }

    /** On a shared clock, a follower cannot time out alone. See Ongaro's dissertation, §9.6. */
    private boolean withstandsPreVote(SteppedNode leader, List<SteppedNode> voters) throws IOException {
        if (state.shape().kind().sharedClock()
                || !state.guarantees().containsAll(List.of(Guarantee.PRE_VOTES, Guarantee.CHECKS_QUORUM))) {
            return true;
        }
        SteppedNode follower = voters.get((voters.indexOf(leader) + 1) % voters.size());
        long term = leader.state().term();
        steps.perform(ScheduleStep.of(StepKind.TICK, leader.name()));
        steps.drain();
        steps.perform(ScheduleStep.of(StepKind.TIMEOUT, follower.name()));
        steps.drain();
        return follower.state().term() <= term;
    }

    private static int campaignsOf(List<SteppedNode> voters) {
        return voters.stream().mapToInt(voter -> voter.role().campaigns()).sum();
    }

    private static List<Node> names(List<SteppedNode> nodes) {
        return nodes.stream().map(SteppedNode::name).toList();
    }
}
