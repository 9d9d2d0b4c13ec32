package io.schism.lockstep.spi.engine.episode;

import io.schism.checkers.SystemFailure;
import io.schism.lockstep.LockStep.Guarantee;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.steps.StepRunner;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * The end of the step {@code heal campaign}, in which followers time out and no message is delivered. A voter that no
 * longer campaigns would otherwise go unnoticed until the others are gone. Not thread-safe.
 */
final class ElectionTimers {
    /** Outlasts a slow state machine, during which a follower may suspend its timer. */
    private static final int MAX_TIMEOUTS = 20;

    private final StepRunner steps;
    private final ClusterState state;

    ElectionTimers(StepRunner steps) {
        this.steps = steps;
        state = steps.state();
    }

    /** Checks the voters that were acknowledged before a write that all members have applied. */
    void check(Set<Node> voters) throws IOException {
        List<SteppedNode> staying = state.running().stream()
                .filter(node -> voters.contains(node.name()) && !node.removalRequested())
                .toList();
        if (staying.size() < 2) {
            return; // the only voter requests no votes
        }
        boolean checksAll = state.guarantees().contains(Guarantee.FOLLOWERS_CAMPAIGN);
        for (SteppedNode node : staying) {
            boolean untried =
                    !state.voters().contains(node.name()) && node.role().campaigns() == 0;
            if (!node.leads() && (untried || (checksAll && node.role().followsLeader()))) {
                expire(node);
            }
        }
    }

    private void expire(SteppedNode node) throws IOException {
        int campaigns = node.role().campaigns();
        int preVotes = node.role().preVotes();
        for (int i = 0; i < MAX_TIMEOUTS && node.role().campaigns() == campaigns; i++) {
            if (!steps.perform(ScheduleStep.of(StepKind.TIMEOUT, node.name())) || !node.running()) {
                return;
            }
        }
        if (node.role().campaigns() == campaigns) {
            fail(node, "passive voter", "is a voter, but starts no election when its leader is silent");
        } else if (node.role().preVotes() == preVotes
                && !node.role().askedToCampaign()
                && state.guarantees().contains(Guarantee.PRE_VOTES)) {
            fail(node, "skipped pre-vote", "requested votes without a pre-vote when its leader was silent");
        }
    }

    private void fail(SteppedNode node, String signature, String clause) {
        state.log()
                .fail(SystemFailure.IMPOSSIBLE_RESPONSE, signature, node.name(), node.name() + " " + clause, List.of());
    }
}
