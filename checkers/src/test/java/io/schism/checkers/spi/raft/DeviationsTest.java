package io.schism.checkers.spi.raft;

import static io.schism.checkers.spi.raft.RaftScript.ack;
import static io.schism.checkers.spi.raft.RaftScript.append;
import static io.schism.checkers.spi.raft.RaftScript.campaign;
import static io.schism.checkers.spi.raft.RaftScript.entry;
import static io.schism.checkers.spi.raft.RaftScript.heartbeat;
import static io.schism.checkers.spi.raft.RaftScript.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftEvent.PowerLost;
import io.schism.checkers.raft.RaftEvent.Started;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.raft.RaftRule;
import io.schism.checkers.raft.RaftRule.Circumstance;
import io.schism.checkers.raft.RaftRule.Deviation;
import io.schism.checkers.spi.raft.ProtocolReport.Harm;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A deviation covers its consequences, and no other bug that breaks the same rules. */
final class DeviationsTest {
    private static final String KNOWN = "known";

    private static RaftScript knowing(Circumstance circumstance, RaftRule... rules) {
        return new RaftScript(Stream.of(rules)
                .map(rule -> new Deviation(KNOWN, rule, circumstance))
                .toArray(Deviation[]::new));
    }

    private static RaftScript restart(RaftScript script, String member, boolean power) {
        return (power ? script.add(new PowerLost(script.now(), member)) : script).start(member);
    }

    private static List<Optional<String>> harmed(RaftScript script) {
        return script.report().harms().stream().map(Harm::member).toList();
    }

    /** Member b holds entries 2 to 4 of term 1 until c replaces them with entry 2 of term 2, and commits it with b. */
    private static RaftScript truncated() {
        return knowing(
                        Circumstance.RESURRECTED,
                        RaftRule.ACK_SURVIVES_RESTART,
                        RaftRule.ELECTION_RESTRICTION,
                        RaftRule.LEADER_COMPLETENESS)
                .firstTerm()
                .pass(append("a", "b", 1, entry(1, 2), entry(1, 3), entry(1, 4)))
                .elect("c", "a", 2, 1, 1)
                .replicate("c", "b", 2, entry(2, 2))
                .commit("c", 2, 2);
    }

    private static RaftScript fromSnapshot(RaftScript script, long index) {
        return script.add(new Started(script.now(), "b", index));
    }

    @ParameterizedTest
    @CsvSource({"2, 4, known", "0, 4, ack-survives-restart", "1, 4, ack-survives-restart", "2, 1, ack-survives-restart"
    })
    void resurrectedTailNeedsASnapshotOfTheTruncation(long snapshot, long lastIndex, String expected) {
        RaftScript script = fromSnapshot(truncated(), snapshot)
                .send(RaftMessage.of(MessageType.PRE_VOTE, "b", "c", 3).at(1, lastIndex));

        assertThat(script.broken()).containsExactly(expected);
    }

    @Test
    void resurrectedTailCoversAWrongVoteAndItsLeader() {
        RaftScript script = fromSnapshot(truncated(), 2).elect("a", "b", 3, 1, 4);

        assertThat(script.broken()).containsExactly(KNOWN, KNOWN);
        assertThat(harmed(script)).containsExactly(Optional.empty());
        assertThat(script.report().notChecked()).singleElement().asString().endsWith("known decided an election");
    }

    @Test
    void resurrectedTailCoversNoVoteWithoutItsEvidence() {
        RaftScript noSnapshot = fromSnapshot(truncated(), 0).elect("a", "b", 3, 1, 4);
        RaftScript behindTheTail = fromSnapshot(truncated(), 2).elect("a", "b", 3, 1, 1);
        RaftScript appendedSince =
                fromSnapshot(truncated(), 2).replicate("c", "b", 2, entry(2, 3)).elect("a", "b", 3, 1, 4);

        assertThat(List.of(noSnapshot, behindTheTail, appendedSince)).allSatisfy(script -> {
            assertThat(script.broken()).containsExactly("election-restriction", "leader-completeness");
            assertThat(harmed(script)).isEmpty();
        });
    }

    private static RaftScript forgetful() {
        return knowing(
                        Circumstance.POWER_LOSS,
                        RaftRule.TERM_SURVIVES_RESTART,
                        RaftRule.ONE_VOTE_PER_TERM,
                        RaftRule.ONE_LEADER_PER_TERM)
                .firstTerm();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void forgottenVoteCoversASecondLeaderOnlyAfterAPowerFailure(boolean power) {
        RaftScript script =
                restart(forgetful().elect("b", "c", 2, 1, 1), "c", power).elect("a", "c", 2, 1, 1);

        assertThat(script.broken())
                .isEqualTo(power ? List.of(KNOWN, KNOWN) : List.of("one-vote-per-term", "one-leader-per-term"));
        assertThat(harmed(script)).hasSize(power ? 1 : 0);
    }

    @Test
    void forgottenVoteCoversNoLeaderWhoDidNotReceiveIt() {
        RaftScript script = restart(forgetful().elect("b", "c", 2, 1, 1), "c", true)
                .pass(campaign("a", "c", 2, 1, 1))
                .send(vote("c", "a", 2))
                .send(append("a", "c", 2));

        assertThat(script.broken()).containsExactly(KNOWN, "one-leader-per-term");
    }

    @Test
    void forgottenTermCoversALeaderWhoLeadsItAgain() {
        RaftScript script =
                restart(forgetful().elect("b", "c", 2, 1, 1), "b", true).elect("b", "c", 2, 1, 1);

        assertThat(script.broken()).containsExactly(KNOWN);
        assertThat(harmed(script)).containsExactly(Optional.empty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void forgottenTermCoversACommitOfTheFormerLeaderOnlyAfterAPowerFailure(boolean power) {
        RaftScript script = restart(forgetful().elect("c", "b", 2, 1, 1), "b", power)
                .replicate("a", "b", 1, entry(1, 2))
                .commit("a", 1, 2);

        assertThat(script.broken())
                .isEqualTo(
                        power
                                ? List.of(KNOWN, KNOWN, KNOWN)
                                : List.of("term-survives-restart", "election-restriction", "leader-completeness"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unsyncedRecoveryCoversTheLossOfAnEntryOnlyIfItWasNeverSynced(boolean unsynced) {
        RaftScript script = knowing(Circumstance.RECOVERED, RaftRule.ACK_SYNCED)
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

        assertThat(script.broken()).containsExactly(KNOWN, unsynced ? KNOWN : "ack-survives-restart");
        assertThat(harmed(script)).isEqualTo(unsynced ? List.of(Optional.of("b")) : List.of());
    }

    @ParameterizedTest
    @CsvSource({"true, known", "false, term-synced"})
    void unsyncedTermWithoutAVoteNeedsARejection(boolean rejected, String expected) {
        RaftScript script = knowing(Circumstance.CANDIDATE_RESPONSE, RaftRule.TERM_SYNCED)
                .write("b", 1, "", 0)
                .sync("b")
                .send(RaftMessage.of(MessageType.HEARTBEAT_RESPONSE, "b", "a", 2)
                        .withRejected(rejected));

        assertThat(script.broken()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"b, known", "a, term-synced", "'', term-synced"})
    void unsyncedTermInAHeartbeatResponseNeedsAPendingVoteForItself(String vote, String expected) {
        RaftScript script = knowing(Circumstance.CANDIDATE_RESPONSE, RaftRule.TERM_SYNCED)
                .write("b", 1, "", 0)
                .sync("b")
                .write("b", 2, vote, 0)
                .send(RaftMessage.of(MessageType.HEARTBEAT_RESPONSE, "b", "a", 2));

        assertThat(script.broken()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"2, known", "1, read-index-confirmed"})
    void reusedConfirmationNeedsAQuorumThatReportedTheIndex(long reported, String expected) {
        RaftScript script = knowing(Circumstance.CONFIRMED_EARLIER, RaftRule.READ_INDEX_CONFIRMED)
                .firstTerm()
                .replicate("a", "b", 1, entry(1, 2))
                .commit("a", 1, 2)
                .pass(RaftMessage.of(MessageType.HEARTBEAT_RESPONSE, "b", "a", 1)
                        .withCommit(reported))
                .read("a", "b", 1, 2, false);

        assertThat(script.broken()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "true, after, known",
        "false, after, read-index-confirmed",
        "true, before, read-index-confirmed",
        "true, never, read-index-confirmed"
    })
    void lateConfirmationNeedsTheRetryOfAnAnsweredRequestBehindThisOne(
            boolean answered, String retry, String expected) {
        RaftMessage first = RaftMessage.of(MessageType.READ_INDEX, "c", "a", 0).withRequest(1);
        RaftMessage response =
                RaftMessage.of(MessageType.READ_INDEX_RESPONSE, "a", "c", 1).at(0, 1);
        RaftScript script = knowing(Circumstance.RETRIED, RaftRule.READ_INDEX_CONFIRMED)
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

        assertThat(script.broken()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"true, known", "false, read-index-current"})
    void staleReadIndexNeedsSuchARetryToo(boolean retried, String expected) {
        RaftMessage first = RaftMessage.of(MessageType.READ_INDEX, "c", "a", 0).withRequest(1);
        RaftMessage response =
                RaftMessage.of(MessageType.READ_INDEX_RESPONSE, "a", "c", 1).at(0, 1);
        RaftMessage confirmation = RaftMessage.of(MessageType.HEARTBEAT_RESPONSE, "b", "a", 1);
        RaftScript script = knowing(Circumstance.RETRIED, RaftRule.READ_INDEX_CURRENT)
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

        assertThat(script.broken()).containsExactly(expected);
    }
}
