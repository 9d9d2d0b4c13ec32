package io.schism.roles;

import static io.schism.roles.Script.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ElectionRoleTest {
    private static final Role ELECTION = new ElectionRole((self, worked) -> {});

    /** The lease of a expires at 10 s, and b takes over. */
    private static Script failover() {
        return new Script().key("a", 1, 10).key("b", 2, NEVER).works("b", 10.1, 30);
    }

    @Test
    void allowsTheGracePeriodAndNoMore() {
        assertThat(failover().works("a", 1, 11.5).anomaly(ELECTION)).isEqualTo("none");
        assertThat(failover().works("a", 1, 12.5).anomaly(ELECTION)).isEqualTo("deposed-leader-works");
    }

    @Test
    void reportsADeposedLeaderThatCampaignsAgainWithoutStopping() {
        assertThat(failover().key("a", 10.5, NEVER).works("a", 1, 20).anomaly(ELECTION))
                .isEqualTo("two-leaders");
    }

    @Test
    void tellsALeaderThatStopsLateFromOneThatGoesOn() {
        long late = 12_500_000_000L;
        long now = 16_000_000_000L;

        assertThat(ElectionRole.lastWork(failover().works("a", 1, 13.5).until(16), late, now))
                .get()
                .asString()
                .contains("idle");
        assertThat(ElectionRole.lastWork(failover().works("a", 1, 16).until(16), late, now))
                .get()
                .asString()
                .contains("still working");
    }

    @Test
    void reportsTwoLeadersWithoutAnyKey() {
        assertThat(new Script().works("a", 1, 9).works("b", 1.2, 9).anomaly(ELECTION))
                .isEqualTo("two-leaders");
    }

    @Test
    void acceptsTheReelectionOfALeaderThatUsedItsGracePeriod() {
        Script back = new Script()
                .key("a", 1, 10)
                .works("a", 1, 10.5)
                .key("b", 10, 20)
                .works("b", 10.1, 19)
                .key("a", 20.3, NEVER)
                .works("a", 20.1, 30);
        assertThat(back.anomaly(ELECTION)).isEqualTo("none");
    }

    @Test
    void callsWorkRightAfterAPauseALimitButNotLaterWork() {
        Role.Findings resumed =
                failover().works("a", 1, 7).pause("a", 7, 16).works("a", 16, 17).check(ELECTION);
        assertThat(resumed.first()).isEmpty();
        assertThat(resumed.limits()).singleElement().asString().contains("because it was paused");

        assertThat(failover()
                        .works("a", 1, 7)
                        .pause("a", 7, 16)
                        .works("a", 16, 19)
                        .anomaly(ELECTION))
                .isEqualTo("deposed-leader-works");
    }
}
