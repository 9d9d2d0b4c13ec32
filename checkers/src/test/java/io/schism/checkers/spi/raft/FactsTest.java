package io.schism.checkers.spi.raft;

import static io.schism.checkers.spi.raft.RaftScript.ack;
import static io.schism.checkers.spi.raft.RaftScript.append;
import static io.schism.checkers.spi.raft.RaftScript.campaign;
import static io.schism.checkers.spi.raft.RaftScript.entry;
import static io.schism.checkers.spi.raft.RaftScript.heartbeat;
import static io.schism.checkers.spi.raft.RaftScript.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftEvent.IoFailed;
import io.schism.checkers.raft.RaftEvent.PowerLost;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The facts of a finding tell violations of one rule apart. */
final class FactsTest {

    private static RaftScript restart(RaftScript script, String member, boolean power) {
        return (power ? script.add(new PowerLost(script.now(), member)) : script).start(member);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void forgottenVoteExplainsASecondLeaderOnlyAfterAPowerFailure(boolean power) {
        RaftScript script = restart(new RaftScript().firstTerm().elect("b", "c", 2, 1, 1), "c", power)
                .elect("a", "c", 2, 1, 1);

        assertThat(script.facts())
                .isEqualTo(
                        power
                                ? List.of("one-vote-per-term powerLost restarted", "one-leader-per-term powerLost")
                                : List.of("one-vote-per-term restarted", "one-leader-per-term"));
    }

    @ParameterizedTest
    @CsvSource({"true, one-vote-per-term ownVote", "false, one-vote-per-term"})
    void tellsTheSecondVoteOfACandidateFromThatOfAFollower(boolean candidate, String expected) {
        RaftScript script = new RaftScript()
                .firstTerm()
                .pass(campaign("a", "b", 2, 1, 1))
                .pass(campaign("c", "b", 2, 1, 1))
                .send(candidate ? campaign("b", "a", 2, 1, 1) : vote("b", "a", 2))
                .send(vote("b", "c", 2));

        assertThat(script.facts()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"a, one-vote-per-term formerLeader", "c, one-vote-per-term"})
    void notesWhetherAVoterThatActsAsTheLeaderHasLedBefore(String voter, String expected) {
        RaftScript script = new RaftScript()
                .firstTerm()
                .pass(campaign("b", voter, 2, 1, 1))
                .send(vote(voter, "b", 2))
                .send(append(voter, "b", 2));

        assertThat(script.facts()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"false, elected-by-quorum unusedVotes", "true, elected-by-quorum"})
    void notesWhetherAnUnelectedLeaderReceivedVotesInAnEarlierTerm(boolean lost, String expected) {
        RaftScript script = new RaftScript()
                .firstTerm()
                .pass(campaign("b", "c", 2, 1, 1))
                .passUnless(lost, vote("c", "b", 2))
                .send(campaign("b", "c", 3, 1, 1))
                .send(append("b", "c", 3));

        assertThat(script.facts()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"2, commit-by-quorum firstEntry", "3, commit-by-quorum"})
    void notesWhetherAnEarlyCommitEndsAtTheFirstEntryOfItsTerm(long index, String expected) {
        RaftScript script = new RaftScript()
                .firstTerm()
                .elect("b", "c", 2, 1, 1)
                .send(append("b", "c", 2, entry(2, 2), entry(2, 3)))
                .commit("b", 2, index);

        assertThat(script.facts()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"2, false, ack-synced resentEntry", "3, false, ack-synced", "2, true, ack-synced"})
    void notesWhetherAnUnsyncedEntryWasResentToTheSameProcess(long index, boolean restart, String expected) {
        RaftScript script = new RaftScript()
                .write("b", 1, "a", 0)
                .sync("b")
                .elect("a", "b", 1, 0, 0)
                .pass(append("a", "b", 1, entry(1, 1), entry(1, 2), entry(1, 3)));
        if (restart) {
            script.start("b");
        }
        script.pass(append("a", "b", 1, entry(1, 1), entry(1, 2))).send(ack("b", "a", 1, index));

        assertThat(script.facts()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "nothing,      ack-synced extendedAppend",
        "unsynced,     ack-synced",
        "acknowledged, ack-synced",
        "restarted,    ack-synced",
        "next index,   ack-synced"
    })
    void notesWhetherAMemberSyncedOnlyTheShorterOfTwoPendingAppends(String difference, String expected) {
        RaftScript script = new RaftScript()
                .write("b", 1, "a", 0)
                .sync("b")
                .elect("a", "b", 1, 0, 0)
                .pass(append("a", "b", 1, entry(1, 1), entry(1, 2)));
        if (!difference.equals("unsynced")) {
            script.write("b", entry(1, 1), entry(1, 2)).sync("b");
        }
        if (difference.equals("acknowledged")) {
            script.send(ack("b", "a", 1, 2));
        } else if (difference.equals("restarted")) {
            script.start("b");
        }
        script.pass(
                        difference.equals("next index")
                                ? append("a", "b", 1, entry(1, 3))
                                : append("a", "b", 1, entry(1, 1), entry(1, 2), entry(1, 3)))
                .send(ack("b", "a", 1, 3));

        assertThat(script.facts()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"1, ack-synced firstIndex", "2, ack-synced"})
    void notesWhetherAnUnsyncedEntryIsTheFirstOfTheLog(long index, String expected) {
        RaftScript script = new RaftScript()
                .write("b", 1, "a", 0)
                .sync("b")
                .elect("a", "b", 1, 0, 0)
                .pass(append("a", "b", 1, entry(1, 1), entry(1, 2)))
                .send(ack("b", "a", 1, index));

        assertThat(script.facts()).containsExactly(expected);
    }

    @Test
    void forgottenVoteExplainsNoLeaderWhoDidNotReceiveIt() {
        RaftScript script = restart(new RaftScript().firstTerm().elect("b", "c", 2, 1, 1), "c", true)
                .pass(campaign("a", "c", 2, 1, 1))
                .send(vote("c", "a", 2))
                .send(append("a", "c", 2));

        assertThat(script.facts()).containsExactly("one-vote-per-term powerLost restarted", "one-leader-per-term");
    }

    @Test
    void forgottenTermExplainsALeaderWhoLeadsItAgain() {
        RaftScript script = restart(new RaftScript().firstTerm().elect("b", "c", 2, 1, 1), "b", true)
                .elect("b", "c", 2, 1, 1);

        assertThat(script.facts()).containsExactly("one-leader-per-term powerLost");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void forgottenTermExplainsACommitOfTheFormerLeaderOnlyAfterAPowerFailure(boolean power) {
        RaftScript script = restart(new RaftScript().firstTerm().elect("c", "b", 2, 1, 1), "b", power)
                .replicate("a", "b", 1, entry(1, 2))
                .commit("a", 1, 2);

        assertThat(script.facts())
                .containsExactly(
                        "term-survives-restart " + (power ? "powerLost " : "") + "restarted",
                        "election-restriction " + (power ? "powerLost " : "") + "restarted votedFirst",
                        "leader-completeness");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unsyncedRecoveryExplainsTheLossOfAnEntryOnlyIfItWasNeverSynced(boolean unsynced) {
        RaftScript script = new RaftScript()
                .write("b", 1, "a", 0)
                .sync("b")
                .elect("a", "b", 1, 0, 0)
                .pass(append("a", "b", 1, entry(1, 1)))
                .write("b", entry(1, 1))
                .start("b")
                .pass(ack("b", "a", 1, 1))
                .syncUnless(unsynced, "b");
        restart(script, "b", true)
                .pass(heartbeat("a", "b", 1, 1))
                .send(ack("b", "a", 1, 1).withRejected(true));

        assertThat(script.facts())
                .containsExactly(
                        "ack-synced firstIndex recovered",
                        "ack-survives-restart " + (unsynced ? "neverSynced powerLost recovered" : "powerLost")
                                + " restarted");
    }

    @ParameterizedTest
    @CsvSource({
        "nothing, election-restriction onlySnapshot",
        "entry,   election-restriction",
        "restart, election-restriction restarted"
    })
    void aSnapshotExplainsAVoteOnlyUntilTheNextEntryOrRestart(String afterSnapshot, String expected) {
        RaftScript script = new RaftScript()
                .firstTerm()
                .pass(RaftMessage.of(MessageType.SNAPSHOT, "a", "b", 1).at(1, 1));
        if (afterSnapshot.equals("entry")) {
            script.replicate("a", "b", 1, entry(1, 2));
        } else if (afterSnapshot.equals("restart")) {
            script.start("b");
        }
        script.pass(campaign("c", "b", 2, 0, 0)).send(vote("b", "c", 2));

        assertThat(script.facts()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"true, term-synced rejection", "false, term-synced"})
    void unsyncedTermWithoutAVoteNeedsARejection(boolean rejected, String expected) {
        RaftScript script = new RaftScript()
                .write("b", 1, "", 0)
                .sync("b")
                .send(RaftMessage.of(MessageType.HEARTBEAT_RESPONSE, "b", "a", 2)
                        .withRejected(rejected));

        assertThat(script.facts()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"b, term-synced candidateHeartbeat", "a, term-synced", "'', term-synced"})
    void unsyncedTermInAHeartbeatResponseNeedsAPendingVoteForItself(String vote, String expected) {
        RaftScript script = new RaftScript()
                .write("b", 1, "", 0)
                .sync("b")
                .write("b", 2, vote, 0)
                .send(RaftMessage.of(MessageType.HEARTBEAT_RESPONSE, "b", "a", 2));

        assertThat(script.facts()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "receive fail,         2, term-synced afterIoError",
        "receive fail receive, 2, term-synced afterIoError",
        "receive,              2, term-synced",
        "fail receive,         2, term-synced",
        "receive receive fail, 2, term-synced",
        "receive other,        2, term-synced",
        "receive fail restart, 2, term-synced",
        "receive fail,         3, term-synced"
    })
    void ioErrorExplainsOnlyTheTermThatTheProcessWasAdopting(String steps, long sent, String expected) {
        RaftScript script = new RaftScript().write("b", 1, "", 0).sync("b");
        for (String step : steps.split(" ")) {
            switch (step) {
                case "receive" -> script.pass(campaign("a", "b", 2, 0, 0));
                case "restart" -> script.start("b");
                default -> script.add(new IoFailed(script.now(), step.equals("fail") ? "b" : "c"));
            }
        }
        script.send(RaftMessage.of(MessageType.HEARTBEAT_RESPONSE, "b", "a", sent));

        assertThat(script.facts()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"2, read-index-confirmed reportedCommitted", "1, read-index-confirmed"})
    void reusedConfirmationNeedsAQuorumThatReportedTheIndex(long reported, String expected) {
        RaftScript script = new RaftScript()
                .firstTerm()
                .replicate("a", "b", 1, entry(1, 2))
                .commit("a", 1, 2)
                .pass(RaftMessage.of(MessageType.HEARTBEAT_RESPONSE, "b", "a", 1)
                        .withCommit(reported))
                .read("a", "b", 1, 2, false);

        assertThat(script.facts()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "7, 2 7, read-index-confirmed firstEntry retried",
        "7, 7 2, read-index-confirmed firstEntry",
        "7, 2 8 2, read-index-confirmed firstEntry",
        "7 8 7, 2, read-index-confirmed firstEntry"
    })
    void heartbeatsShowTheRetryOfAnEarlierRequestBehindThisOne(String before, String after, String expected) {
        RaftScript script = new RaftScript().firstTerm();
        Consumer<String> confirm = requests -> Stream.of(requests.split(" "))
                .forEach(request -> script.send(
                        RaftMessage.of(MessageType.HEARTBEAT, "a", "c", 1).withRequest(Long.parseLong(request))));

        confirm.accept(before);
        script.pass(RaftMessage.of(MessageType.READ_INDEX, "c", "a", 0).withRequest(2));
        confirm.accept(after);
        script.send(RaftMessage.of(MessageType.READ_INDEX_RESPONSE, "a", "c", 1)
                .at(0, 1)
                .withRequest(2));

        assertThat(script.facts()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "true, after, read-index-confirmed firstEntry retried",
        "false, after, read-index-confirmed firstEntry",
        "true, before, read-index-confirmed firstEntry",
        "true, never, read-index-confirmed firstEntry"
    })
    void lateConfirmationNeedsTheRetryOfAnAnsweredRequestBehindThisOne(
            boolean answered, String retry, String expected) {
        RaftMessage first = RaftMessage.of(MessageType.READ_INDEX, "c", "a", 0).withRequest(1);
        RaftMessage response =
                RaftMessage.of(MessageType.READ_INDEX_RESPONSE, "a", "c", 1).at(0, 1);
        RaftScript script = new RaftScript()
                .firstTerm()
                .pass(first)
                .pass(RaftMessage.of(MessageType.HEARTBEAT_RESPONSE, "b", "a", 1));
        if (answered) {
            script.send(response.withRequest(1));
        }

        script.passUnless(!retry.equals("before"), first)
                .pass(first.withRequest(2))
                .passUnless(!retry.equals("after"), first)
                .send(response.withRequest(2));

        assertThat(script.facts()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"true, read-index-current firstEntry retried", "false, read-index-current firstEntry"})
    void staleReadIndexNeedsSuchARetryToo(boolean retried, String expected) {
        RaftMessage first = RaftMessage.of(MessageType.READ_INDEX, "c", "a", 0).withRequest(1);
        RaftMessage response =
                RaftMessage.of(MessageType.READ_INDEX_RESPONSE, "a", "c", 1).at(0, 1);
        RaftMessage confirmation = RaftMessage.of(MessageType.HEARTBEAT_RESPONSE, "b", "a", 1);
        RaftScript script = new RaftScript()
                .firstTerm()
                .pass(first)
                .pass(confirmation)
                .send(response.withRequest(1))
                .replicate("a", "b", 1, entry(1, 2))
                .commit("a", 1, 2);

        script.pass(first.withRequest(2))
                .passUnless(!retried, first)
                .pass(confirmation)
                .send(response.withRequest(2));

        assertThat(script.facts()).containsExactly(expected);
    }

    @Test
    void lateAcknowledgementIsNotExcusedByTheLeaderThatTheVoteElected() {
        RaftScript script = new RaftScript()
                .firstTerm()
                .pass(append("a", "b", 1, entry(1, 2)))
                .elect("c", "b", 2, 1, 1)
                .pass(append("c", "b", 2, entry(2, 2)))
                .send(ack("b", "a", 1, 2));

        assertThat(script.facts()).containsExactly("election-restriction votedFirst");
        assertThat(script.report().findings().get(0).occurrences())
                .extracting(ProtocolReport.Occurrence::member)
                .containsExactly("b");
    }
}
