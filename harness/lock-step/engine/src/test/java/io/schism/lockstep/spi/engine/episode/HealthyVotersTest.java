package io.schism.lockstep.spi.engine.episode;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.lockstep.spi.engine.episode.HealthyVoters.LeavingPeer;
import java.util.List;
import org.junit.jupiter.api.Test;

class HealthyVotersTest {
    private static final LeavingPeer DEPARTED_VOTER = new LeavingPeer(true, true);
    private static final LeavingPeer RUNNING_VOTER = new LeavingPeer(true, false);
    private static final LeavingPeer RUNNING_LEARNER = new LeavingPeer(false, false);

    @Test
    void aLearnerCannotReplaceTheVoterThatHasLeft() {
        assertThat(HealthyVoters.leaveNoQuorum(List.of(DEPARTED_VOTER, RUNNING_LEARNER)))
                .isTrue();
    }

    @Test
    void aStallCountsIfAnotherVoterRunsOrNoneHasLeft() {
        assertThat(HealthyVoters.leaveNoQuorum(List.of(DEPARTED_VOTER, RUNNING_VOTER)))
                .isFalse();
        assertThat(HealthyVoters.leaveNoQuorum(List.of(RUNNING_LEARNER))).isFalse();
        assertThat(HealthyVoters.leaveNoQuorum(List.of())).isFalse();
    }
}
