package io.schism.ratis.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.LogPatterns.RoleChange;
import io.schism.ratis.spi.cluster.RatisSettings;
import io.schism.results.RoleChange.Role;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Parses log lines from Ratis 3.3.0. */
class RatisRolesTest {
    private final RatisSystem system = new RatisSystem(RatisSettings.of(Map.of()), RatisBuild.current());

    @Test
    void parsesRoleChanges() {
        assertThat(system.parseRoleChange(
                        "INFO …RaftServer$Division - n4@group-000000000001: changes role from      null to FOLLOWER"
                                + " at term 0 for startAsFollower"))
                .contains(new RoleChange(Role.FOLLOWER, 0));
        assertThat(system.parseRoleChange(
                        "n4@group-000000000001-LeaderElection2 ELECTION round 0: submit vote requests at term 3"
                                + " for conf: {index: -1}"))
                .contains(new RoleChange(Role.CANDIDATE, 3));
        assertThat(system.parseRoleChange(
                        "n4@group-000000000001: changes role from CANDIDATE to LEADER at term 3 for changeToLeader"))
                .contains(new RoleChange(Role.LEADER, 3));
    }

    @Test
    void parsesFollowerTermFromLeaderChange() {
        String leaderChange =
                "INFO …RaftServer$Division - n4@group-000000000001: change Leader from null to n1 at term 6 for APPEND_ENTRIES";

        assertThat(system.parseRoleChange(leaderChange)).contains(new RoleChange(Role.FOLLOWER, 6));
        assertThat(system.parseRoleChange(leaderChange.replace("to n1", "to null")))
                .isEmpty();
    }

    @Test
    void ignoresUnrelatedLines() {
        assertThat(system.parseRoleChange(
                        "n4@group-000000000001-LeaderElection1 PRE_VOTE round 0: submit vote requests at term 0"))
                .isEmpty();
        assertThat(system.parseRoleChange("received NOT_LEADER reply with term 4"))
                .isEmpty();
    }
}
