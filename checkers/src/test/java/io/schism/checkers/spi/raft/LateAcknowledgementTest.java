package io.schism.checkers.spi.raft;

import static io.schism.checkers.spi.raft.RaftScript.ack;
import static io.schism.checkers.spi.raft.RaftScript.append;
import static io.schism.checkers.spi.raft.RaftScript.campaign;
import static io.schism.checkers.spi.raft.RaftScript.entry;
import static io.schism.checkers.spi.raft.RaftScript.heartbeat;
import static io.schism.checkers.spi.raft.RaftScript.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.raft.RaftRule;
import io.schism.checkers.raft.RaftRule.Circumstance;
import io.schism.checkers.raft.RaftRule.Deviation;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LateAcknowledgementTest {
    private static final RaftMessage PRE_VOTE_OF_B =
            RaftMessage.of(MessageType.PRE_VOTE, "b", "c", 1).at(1, 1);

    /** Returns a cluster after its first term, in which a campaigning member may break a rule as deviation "late". */
    private static RaftScript toleratingLate(RaftRule rule) {
        return new RaftScript(new Deviation("late", rule, Circumstance.CAMPAIGNING)).firstTerm();
    }

    @ParameterizedTest
    @CsvSource({"true, false, late", "false, false, election-restriction", "true, true, election-restriction"})
    void isKnownOnlyIfTheEntryReachedACandidateThatThenVotedFirst(boolean campaigns, boolean acksFirst, String broken) {
        RaftScript script = toleratingLate(RaftRule.ELECTION_RESTRICTION);
        if (campaigns) {
            script.send(PRE_VOTE_OF_B);
        }
        script.pass(append("a", "b", 1, entry(1, 2))).pass(campaign("c", "b", 2, 1, 1));
        if (acksFirst) {
            script.send(ack("b", "a", 1, 2)).send(vote("b", "c", 2));
        } else {
            script.send(vote("b", "c", 2)).send(ack("b", "a", 1, 2));
        }

        assertThat(script.broken()).containsExactly(broken);
    }

    @ParameterizedTest
    @CsvSource({
        "true, 0, false, late",
        "false, 0, false, election-restriction",
        "true, 100, false, election-restriction",
        "true, 0, true, election-restriction"
    })
    void overtakesTheOwnVoteRequestOfACandidateOnlyBriefly(
            boolean campaigns, int millisLater, boolean restarts, String broken) {
        RaftScript script = toleratingLate(RaftRule.ELECTION_RESTRICTION);
        if (campaigns) {
            script.send(PRE_VOTE_OF_B);
        }
        script.pass(append("a", "b", 1, entry(1, 2))).send(ack("b", "a", 1, 2));
        for (int i = 0; i < millisLater; i++) {
            script.send(heartbeat("a", "c", 1, 1));
        }
        if (restarts) {
            script.start("b");
        }

        script.send(campaign("b", "c", 2, 1, 1));

        assertThat(script.broken())
                .contains(broken)
                .doesNotContain(broken.equals("late") ? "election-restriction" : "late");
    }

    @ParameterizedTest
    @CsvSource({"never, 0", "before, 1", "after, 1"})
    void decidesAnElectionOnlyIfTheCandidateLeads(String leads, int harms) {
        RaftScript script = toleratingLate(RaftRule.ELECTION_RESTRICTION);
        RaftMessage firstAppend = append("c", "a", 2, entry(2, 2));
        script.send(PRE_VOTE_OF_B);
        script.pass(append("a", "b", 1, entry(1, 2))).pass(campaign("c", "b", 2, 1, 1));
        script.pass(vote("b", "c", 2));
        if (leads.equals("before")) {
            script.send(firstAppend);
        }
        script.send(ack("b", "a", 1, 2));
        if (leads.equals("after")) {
            script.send(firstAppend);
        }

        assertThat(script.report().harms()).hasSize(harms);
    }

    @ParameterizedTest
    @CsvSource({"true, late", "false, election-restriction"})
    void isNotExcusedByAnAppendOfTheLeaderThatTheVoteElected(boolean campaigns, String broken) {
        RaftScript script = toleratingLate(RaftRule.ELECTION_RESTRICTION);
        if (campaigns) {
            script.send(PRE_VOTE_OF_B);
        }
        script.pass(append("a", "b", 1, entry(1, 2))).elect("c", "b", 2, 1, 1);
        script.pass(append("c", "b", 2, entry(2, 2)));

        script.send(ack("b", "a", 1, 2));

        assertThat(script.broken()).containsExactly(broken);
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 0"})
    void decidesTheElectionOfACandidateThatStoresTheEntryBeforeItLeads(boolean stores, int harms) {
        RaftScript script = toleratingLate(RaftRule.ELECTION_RESTRICTION);
        script.send(PRE_VOTE_OF_B);
        script.pass(append("a", "b", 1, entry(1, 2))).pass(campaign("b", "c", 2, 1, 1));
        if (stores) {
            script.send(ack("b", "a", 1, 2));
        }

        script.pass(vote("c", "b", 2)).send(append("b", "c", 2, entry(1, 2)));

        assertThat(script.report().harms()).hasSize(harms);
        assertThat(script.broken()).containsExactly(stores ? "late" : "leader-append-only");
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 0"})
    void corruptsALogOnlyIfADeferredAppendFollowsAConflictingOne(boolean campaigns, int harms) {
        RaftScript script = toleratingLate(RaftRule.NO_ACK_TO_STALE_LEADER);
        if (campaigns) {
            script.send(PRE_VOTE_OF_B);
        }
        script.pass(append("a", "b", 1, entry(1, 2))).elect("c", "b", 2, 1, 1).replicate("c", "b", 2, entry(2, 2));

        script.send(ack("b", "a", 1, 2));

        assertThat(script.report().harms()).hasSize(harms);
    }

    @ParameterizedTest
    @CsvSource({"false, late", "true, election-restriction"})
    void campaignEndsOnlyWithTheResponseToAMessageThatFollowedIt(boolean arrivesDuringCampaign, String broken) {
        RaftScript script = toleratingLate(RaftRule.ELECTION_RESTRICTION);
        RaftMessage earlier = append("a", "b", 1, entry(1, 2));
        if (arrivesDuringCampaign) {
            script.send(PRE_VOTE_OF_B).pass(earlier);
        } else {
            script.pass(earlier).send(PRE_VOTE_OF_B);
        }
        script.send(ack("b", "a", 1, 2));

        script.pass(append("a", "b", 1, entry(1, 3))).pass(campaign("c", "b", 2, 1, 2));
        script.send(vote("b", "c", 2)).send(ack("b", "a", 1, 3));

        assertThat(script.broken()).containsExactly(broken);
    }
}
