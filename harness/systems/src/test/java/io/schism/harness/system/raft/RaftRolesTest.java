package io.schism.harness.system.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.harness.system.TestedSystem.RoleTaken;
import io.schism.results.RoleChange.Role;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Parses log lines from Ratis 3.3.0. */
class RaftRolesTest {
    private final RaftSystem system = new RaftSystem(RaftSettings.of(Map.of()));

    @Test
    void readsWhatANodeSaysOfItsRole() {
        assertThat(system.roleTaken(
                        "INFO …RaftServer$Division - n4@group-000000000001: changes role from      null to FOLLOWER"
                                + " at term 0 for startAsFollower"))
                .contains(new RoleTaken(Role.FOLLOWER, 0));
        assertThat(system.roleTaken(
                        "n4@group-000000000001-LeaderElection2 ELECTION round 0: submit vote requests at term 3"
                                + " for conf: {index: -1}"))
                .contains(new RoleTaken(Role.CANDIDATE, 3));
        assertThat(system.roleTaken(
                        "n4@group-000000000001: changes role from CANDIDATE to LEADER at term 3 for changeToLeader"))
                .contains(new RoleTaken(Role.LEADER, 3));
    }

    @Test
    void readsTheTermOfAFollowerWhenItHearsOfItsLeader() {
        String heard =
                "INFO …RaftServer$Division - n4@group-000000000001: change Leader from null to n1 at term 6 for APPEND_ENTRIES";

        assertThat(system.roleTaken(heard)).contains(new RoleTaken(Role.FOLLOWER, 6));
        assertThat(system.roleTaken(heard.replace("to n1", "to null"))).isEmpty();
    }

    @Test
    void readsNothingInOtherLines() {
        assertThat(system.roleTaken(
                        "n4@group-000000000001-LeaderElection1 PRE_VOTE round 0: submit vote requests at term 0"))
                .isEmpty();
        assertThat(system.roleTaken("received NOT_LEADER reply with term 4")).isEmpty();
    }
}
