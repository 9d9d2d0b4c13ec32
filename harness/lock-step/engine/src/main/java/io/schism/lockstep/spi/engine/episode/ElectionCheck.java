package io.schism.lockstep.spi.engine.episode;

import io.schism.checkers.SystemFailure;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.HeldMessages.Held;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.engine.steps.StepRunner;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.run.Incident.StallKind;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The step {@code check-election}. {@code heal} accepts any leader, so it misses a candidate that gives up after one
 * rejection. Single-use.
 */
final class ElectionCheck {
    private static final int MAX_CAMPAIGNS = 8;

    /** A rejection with a later term may end one campaign, and late votes may be counted for another. */
    private static final int MAX_IGNORED_MAJORITIES = 3;

    /** Far more than the two phases of an election take. */
    private static final int MAX_DELIVERIES = 100;

    private static final Set<MessageType> REQUESTS = Set.of(MessageType.PRE_VOTE, MessageType.VOTE);
    private static final Set<MessageType> RESPONSES = Set.of(MessageType.PRE_VOTE_RESPONSE, MessageType.VOTE_RESPONSE);

    private final StepRunner steps;
    private final ClusterState state;
    private final EpisodeLog log;

    /** Whether the candidate has received a rejection in its latest campaign. */
    private boolean rejected;

    ElectionCheck(StepRunner steps) {
        this.steps = steps;
        state = steps.state();
        log = state.log();
    }

    void run() throws IOException {
        List<SteppedNode> voters = new Settling(steps).awaitHealthyVoters(LeaderChecks.MIN_VOTERS);
        if (voters.isEmpty()) {
            return;
        } else if (state.membership().mayHavePriorities()
                || state.shape().kind().sharedClock()) {
            // A preferred voter has a veto, and on a shared clock no follower can time out alone.
            log.tolerate(Tolerance.WAIVED);
            return;
        }
        SteppedNode leader = SteppedNode.leaderAmong(voters).orElseThrow();
        List<SteppedNode> followers =
                voters.stream().filter(voter -> !voter.equals(leader)).toList();
        // This entry reaches no follower, so the leader must reject them all.
        steps.perform(ScheduleStep.of(StepKind.WRITE, leader.name()));
        // Until it steps down, it may ignore candidates instead.
        steps.perform(ScheduleStep.of(StepKind.TIMEOUT, leader.name()));
        requireVictory(followers.get(0), followers.subList(1, followers.size()));
    }

    private void requireVictory(SteppedNode candidate, List<SteppedNode> supporters) throws IOException {
        int ignored = 0;
        for (int i = 0; i < MAX_CAMPAIGNS; i++) {
            for (SteppedNode supporter : supporters) {
                // Only a campaign of its own proves that it no longer rejects candidates for the sake of its leader.
                if (supporter.role().followsLeader()) {
                    steps.perform(ScheduleStep.of(StepKind.TIMEOUT, supporter.name()));
                }
            }
            Set<Node> votes = campaign(candidate.name());
            if (steps.ended()) {
                return;
            } else if (candidate.leads()) {
                if (!rejected) {
                    log.tolerate(Tolerance.WAIVED);
                }
                return;
            }
            if (votes.size() >= supporters.size() && ++ignored == MAX_IGNORED_MAJORITIES) {
                log.fail(
                        SystemFailure.NO_PROGRESS,
                        StallKind.IGNORED_MAJORITY.signature(),
                        candidate.name(),
                        candidate.name() + " had a majority in " + ignored
                                + " campaigns, but did not become the leader",
                        List.of());
                return;
            }
        }
        log.tolerate(Tolerance.WAIVED);
    }

    /** Delivers the messages of one campaign, rejections before grants, and returns who granted its last request. */
    private Set<Node> campaign(Node candidate) throws IOException {
        steps.perform(ScheduleStep.of(StepKind.TIMEOUT, candidate));
        rejected = false;
        Set<Node> votes = new HashSet<>();
        for (int i = 0; i < MAX_DELIVERIES; i++) {
            Optional<Held> next = state.messages().all().stream()
                    .filter(held -> belongsToCampaign(held, candidate))
                    .min(Comparator.comparing(ElectionCheck::isGrant));
            if (next.isEmpty() || !steps.perform(state.messages().stepFor(next.get()))) {
                break;
            } else if (isGrant(next.get())) {
                votes.add(next.get().message().from());
            } else {
                rejected |= hasType(next.get(), RESPONSES);
                votes.remove(next.get().message().to());
            }
        }
        return votes;
    }

    private static boolean belongsToCampaign(Held held, Node candidate) {
        return (hasType(held, REQUESTS) && held.message().from().equals(candidate))
                || (hasType(held, RESPONSES) && held.message().to().equals(candidate));
    }

    private static boolean isGrant(Held held) {
        return hasType(held, RESPONSES) && !held.message().raft().orElseThrow().rejected();
    }

    private static boolean hasType(Held held, Set<MessageType> types) {
        return held.message()
                .raft()
                .map(RaftMessage::type)
                .filter(types::contains)
                .isPresent();
    }
}
