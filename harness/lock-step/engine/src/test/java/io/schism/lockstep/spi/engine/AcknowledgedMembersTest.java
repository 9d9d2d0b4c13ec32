package io.schism.lockstep.spi.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.lockstep.spi.engine.AcknowledgedMembers.LeavingPeer;
import java.util.List;
import org.junit.jupiter.api.Test;

class AcknowledgedMembersTest {
    private static final LeavingPeer DEPARTED_VOTER = new LeavingPeer(true, true);
    private static final LeavingPeer RUNNING_VOTER = new LeavingPeer(true, false);
    private static final LeavingPeer RUNNING_LEARNER = new LeavingPeer(false, false);

    @Test
    void aLearnerCannotReplaceTheVoterThatHasLeft() {
        assertThat(AcknowledgedMembers.leaveNoQuorum(List.of(DEPARTED_VOTER, RUNNING_LEARNER)))
                .isTrue();
    }

    @Test
    void aStallCountsIfAnotherVoterRunsOrNoneHasLeft() {
        assertThat(AcknowledgedMembers.leaveNoQuorum(List.of(DEPARTED_VOTER, RUNNING_VOTER)))
                .isFalse();
        assertThat(AcknowledgedMembers.leaveNoQuorum(List.of(RUNNING_LEARNER))).isFalse();
        assertThat(AcknowledgedMembers.leaveNoQuorum(List.of())).isFalse();
    }
}
