package io.schism.checkers.spi.raft;

import static io.schism.checkers.spi.raft.RaftScript.ack;
import static io.schism.checkers.spi.raft.RaftScript.adding;
import static io.schism.checkers.spi.raft.RaftScript.append;
import static io.schism.checkers.spi.raft.RaftScript.campaign;
import static io.schism.checkers.spi.raft.RaftScript.configuration;
import static io.schism.checkers.spi.raft.RaftScript.entry;
import static io.schism.checkers.spi.raft.RaftScript.removing;
import static io.schism.checkers.spi.raft.RaftScript.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.Quorums.Changes;
import io.schism.checkers.raft.RaftEvent.Bootstrapped;
import io.schism.checkers.raft.RaftEvent.DataLost;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.Gap;
import io.schism.checkers.raft.RaftEvent.PowerLost;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RaftCheckerTest {
    private final RaftScript script = new RaftScript().firstTerm();

    @Test
    void lostDataReleasesOnlyThatMemberAndOnlyOnce() {
        script.add(new DataLost(0, "b"))
                .start("b")
                .send(ack("b", "a", 1, 1).withRejected(true))
                .send(vote("b", "c", 1))
                .assertClean();

        script.replicate("a", "b", 1, entry(1, 1))
                .start("b")
                .send(ack("b", "a", 1, 1).withRejected(true))
                .send(vote("a", "c", 1));

        assertThat(script.broken()).containsExactly("ack-survives-restart", "one-vote-per-term");
    }

    @ParameterizedTest
    @CsvSource({
        "2, 2, true", // the truncated log
        "2, 3, true", // with an entry that it has not acknowledged yet
        "1, 3, false", // with the suffix that it had truncated
        "1, 1, false" // without the entry that replaced the suffix
    })
    void preVoteShowsTheRecoveredLog(long logTerm, long index, boolean correct) {
        script.elect("b", "c", 2, 1, 1)
                .replicate("b", "a", 2, entry(2, 2))
                .start("a")
                .send(preVote("a", 3, logTerm, index));

        assertThat(script.broken()).isEqualTo(correct ? List.of() : List.of("ack-survives-restart"));
    }

    @Test
    void preVoteMayLackAnEntryThatALaterLeaderOverwrote() {
        script.pass(append("a", "b", 1, entry(1, 2), entry(1, 3)))
                .send(ack("b", "a", 1, 3))
                .elect("c", "a", 2, 1, 1)
                .pass(append("c", "b", 2, entry(2, 2)))
                .start("b")
                .send(preVote("b", 3, 1, 1))
                .assertClean();
    }

    @Test
    void lossOfAnUnsyncedAcknowledgementIsReportedOnce() {
        script.write("b", 1, "a", 0)
                .write("b", entry(1, 1))
                .sync("b")
                .replicate("a", "b", 1, entry(1, 2))
                .start("b")
                .send(preVote("b", 2, 1, 1));
        assertThat(script.broken()).containsExactly("ack-synced");

        script.send(preVote("b", 2, 0, 0));
        assertThat(script.broken()).containsExactlyInAnyOrder("ack-synced", "ack-survives-restart");
    }

    private static RaftMessage preVote(String from, long term, long logTerm, long index) {
        return RaftMessage.of(MessageType.PRE_VOTE, from, "c", term).at(logTerm, index);
    }

    @Test
    void electionThatDependsOnDestroyedDataEndsTheCheck() {
        script.add(new DataLost(0, "b")).start("b").elect("c", "b", 2, 0, 0);

        assertThat(script.broken()).isEmpty();
        assertThat(script.report().notChecked()).singleElement().asString().contains("b decided an election");
    }

    @Test
    void destroyedDataDoesNotExcuseTheLossOfLaterEntries() {
        script.add(new DataLost(0, "b"))
                .start("b")
                .replicate("a", "b", 1, entry(1, 2))
                .commit("a", 1, 2)
                .elect("c", "b", 2, 1, 1);

        assertThat(script.broken()).containsExactly("election-restriction", "leader-completeness");
    }

    @Test
    void restoredClusterMayRepeatTerms() {
        script.add(new Bootstrapped(0, 1, List.of("a", "b", "c"), Quorums.majorities(Changes.ON_APPEND)))
                .elect("c", "b", 1, 1, 50)
                .commit("c", 1, 50)
                .assertClean();

        assertThat(script.commit("c", 1, 51).broken()).containsExactly("commit-by-quorum");
    }

    @Test
    void gapKeepsEarlierViolationsAndCausesNone() {
        script.send(vote("b", "c", 1)).add(new Gap(0, "overload")).commit("a", 1, 9);

        assertThat(script.broken()).containsExactly("one-vote-per-term");
        assertThat(script.report().notChecked()).containsExactly("overload");
    }

    @Test
    void singleVoterIsNotChecked() {
        script.replicate("a", "b", 1, configuration(1, 2, List.of("a"), List.of("a", "b", "c")))
                .commit("a", 2, 9);

        assertThat(script.broken()).isEmpty();
        assertThat(script.report().notChecked()).singleElement().asString().contains("single voter");
    }

    @Test
    void jointConfigurationNeedsBothMajorities() {
        script.replicate("a", "d", 1, configuration(1, 2, List.of("a", "d", "e"), List.of("a", "b", "c")))
                .replicate("a", "d", 1, entry(1, 3))
                .commit("a", 1, 3);

        assertThat(script.broken()).containsExactly("commit-by-quorum");
    }

    @Test
    void memberThatAppliesChangesMayBeOneBehindButNotTwo() {
        RaftScript lagging = new RaftScript(Quorums.majorities(Changes.ON_APPLY))
                .firstTerm()
                .replicate("a", "b", 1, adding(1, 2, "d"))
                .pass(ack("d", "a", 1, 0))
                .commit("a", 1, 2);
        lagging.assertClean();

        lagging.replicate("a", "b", 1, adding(1, 3, "e")).commit("a", 1, 3);

        assertThat(lagging.broken()).containsExactly("commit-by-quorum");
    }

    @Test
    void promotionOfARemovedLearnerMayHaveBeenRejected() {
        afterPromotingD(removing(1, 2, "d")).assertClean();
    }

    @Test
    void promotedLearnerCountsIfAnotherMemberWasRemoved() {
        assertThat(afterPromotingD(removing(1, 2, "e")).broken()).containsExactly("commit-by-quorum");
    }

    /** Commits with two of the three first voters, two changes after the promotion of the learner d. */
    private static RaftScript afterPromotingD(LogEntry earlier) {
        return new RaftScript(Quorums.majorities(Changes.ON_APPLY))
                .firstTerm()
                .pass(ack("d", "a", 1, 0))
                .replicate("a", "b", 1, earlier)
                .commit("a", 1, 2)
                .replicate("a", "b", 1, adding(1, 3, "d"))
                .commit("a", 1, 3)
                .replicate("a", "b", 1, removing(1, 4, "f"))
                .commit("a", 1, 4);
    }

    @Test
    void findsLeaderThatWasNeverHeard() {
        script.pass(campaign("b", "c", 2, 1, 1))
                .pass(vote("c", "b", 2))
                .elect("b", "c", 3, 2, 2)
                .assertClean();

        assertThat(script.report().elections()).isEqualTo(3);
    }

    @Test
    void voterMaySupportAShorterLogAfterItsEntryWasOverwritten() {
        script.pass(campaign("c", "b", 2, 1, 1))
                .pass(vote("b", "c", 2))
                .send(append("c", "b", 2))
                .elect("a", "b", 3, 1, 2)
                .elect("c", "b", 4, 2, 2)
                .replicate("c", "b", 4, entry(2, 2))
                .elect("a", "b", 5, 3, 3)
                .replicate("a", "b", 5, entry(1, 2))
                .send(campaign("b", "c", 6, 1, 2))
                .assertClean();
    }

    @Test
    void responseThatWasSentBeforeAReadDoesNotConfirmIt() {
        RaftMessage old = ack("b", "a", 1, 1);
        long sent = script.now();
        script.send(old)
                .pass(RaftMessage.of(MessageType.READ_INDEX, "c", "a", 0))
                .add(new Delivered(script.now(), old, sent))
                .send(RaftMessage.of(MessageType.READ_INDEX_RESPONSE, "a", "c", 0)
                        .at(0, 1));

        assertThat(script.broken()).containsExactly("read-index-confirmed");
    }

    @Test
    void tellsTheStaleReadIndexesOfNewAndOldLeadersFromOthers() {
        RaftScript reads = new RaftScript()
                .firstTerm()
                .replicate("a", "b", 1, entry(1, 3))
                .commit("a", 1, 3)
                .read("a", "b", 1, 1, true)
                .read("a", "b", 1, 2, true)
                .elect("b", "c", 2, 1, 3)
                .replicate("b", "c", 2, entry(2, 4))
                .commit("b", 2, 4)
                .read("a", "b", 1, 3, true);

        assertThat(reads.facts())
                .containsExactly(
                        "read-index-current firstEntry", "read-index-current", "read-index-current staleLeader");
    }

    private static RaftScript withUnsyncedEntry() {
        return new RaftScript()
                .firstTerm()
                .write("b", 1, "a", 0)
                .sync("b")
                .pass(append("a", "b", 1, entry(1, 2)))
                .write("b", entry(1, 2));
    }

    @Test
    void recoveryHidesNoOtherUnsyncedAck() {
        RaftScript restarted = withUnsyncedEntry().start("b").send(ack("b", "a", 1, 2));
        assertThat(restarted.facts()).containsExactly("ack-synced recovered");

        assertThat(restarted.replicate("a", "b", 1, entry(1, 3)).facts())
                .containsExactly("ack-synced recovered", "ack-synced");
    }

    @Test
    void truncationHidesNoOtherUnsyncedAck() {
        RaftScript truncated = withUnsyncedEntry()
                .elect("c", "a", 2, 1, 1)
                .write("b", 2, "", 0)
                .sync("b")
                .replicate("c", "b", 2, entry(2, 2));
        assertThat(truncated.facts()).containsExactly("ack-synced replacedEntry");

        assertThat(truncated.replicate("c", "b", 2, entry(2, 3)).facts())
                .containsExactly("ack-synced replacedEntry", "ack-synced");
    }

    @Test
    void countsAWriteThatMayHaveSurvivedAPowerFailureAsExcused() {
        RaftScript trace =
                withUnsyncedEntry().add(new PowerLost(0, "b")).start("b").send(ack("b", "a", 1, 2));

        trace.assertClean();
        assertThat(trace.report().excused()).isOne();
        assertThat(trace.report().result(ProtocolMode.AUTO).reason()).contains("1 case excused");
    }

    @Test
    void powerFailureDoesNotExcuseAnEntryThatIsWrittenAgain() {
        RaftScript trace = withUnsyncedEntry()
                .add(new PowerLost(0, "b"))
                .start("b")
                .write("b", entry(1, 2))
                .send(ack("b", "a", 1, 2));

        assertThat(trace.broken()).containsExactly("ack-synced");
        assertThat(trace.report().excused()).isZero();
    }

    @Test
    @Tag("slow")
    void remembersTheMembershipOfForgottenTerms() {
        script.replicate("a", "b", 1, configuration(1, 2, List.of("a", "d", "e"), List.of("a", "b", "c")))
                .replicate("a", "d", 1, entry(1, 2))
                .replicate("a", "d", 1, configuration(1, 3, List.of("a", "d", "e"), List.of()))
                .commit("a", 1, 3);
        long term = 2;
        for (; term < LeaderLogs.MAX_TERMS + 50; term++) {
            script.elect("a", "d", term, term - 1, term + 1)
                    .replicate("a", "d", term, entry(term, term + 2))
                    .commit("a", term, term + 2);
        }

        ProtocolReport report = script.send(campaign("a", "d", term, term - 1, term + 1))
                .pass(vote("b", "a", term))
                .send(append("a", "d", term))
                .report();

        assertThat(report.findings()).singleElement().satisfies(finding -> {
            assertThat(finding.rule()).isEqualTo("elected-by-quorum");
            assertThat(finding.count()).isOne();
        });
    }

    @Test
    void keepsCheckingALeaderThatALoneCandidateLeavesBehind() {
        for (long term = 2; term < LeaderLogs.MAX_TERMS + 50; term++) {
            script.send(campaign("c", "a", term, 0, 0));
        }

        assertThat(script.commit("a", 1, 2).broken()).containsExactly("commit-by-quorum");
    }

    @Test
    void modeDecidesTheVerdict() {
        assertThat(verdicts(withDisks(script))).containsOnly(Verdict.VALID);
        assertThat(verdicts(script.add(new Gap(0, "overload"))))
                .containsExactly(Verdict.VALID, Verdict.VALID, Verdict.UNKNOWN, Verdict.UNKNOWN);
        assertThat(verdicts(new RaftScript()))
                .containsExactly(Verdict.VALID, Verdict.VALID, Verdict.UNKNOWN, Verdict.UNKNOWN);
        assertThat(verdicts(RaftRulesTest.script(RaftRule.ACK_SYNCED, true)))
                .containsExactly(Verdict.VALID, Verdict.INVALID, Verdict.INVALID, Verdict.INVALID);
        assertThat(verdicts(withDisks(withUnsyncedEntry().send(ack("b", "a", 1, 2)))
                        .report()
                        .excusing(finding -> Optional.of("known"))))
                .containsExactly(Verdict.VALID, Verdict.VALID, Verdict.VALID, Verdict.INVALID);
    }

    @Test
    void enforcedCheckIsUnknownIfNothingWasCommitted() {
        RaftScript election = withDisks(new RaftScript().elect("a", "b", 1, 0, 0));

        assertThat(verdicts(election)).containsExactly(Verdict.VALID, Verdict.VALID, Verdict.UNKNOWN, Verdict.UNKNOWN);
        assertThat(election.report().result(ProtocolMode.ENFORCE).reason()).contains("no leader was seen to commit");
    }

    @Test
    void enforcedCheckIsUnknownIfTheSyncsOfAMemberWereNotSeen() {
        assertThat(verdicts(script)).containsExactly(Verdict.VALID, Verdict.VALID, Verdict.UNKNOWN, Verdict.UNKNOWN);
        assertThat(script.report().result(ProtocolMode.STRICT).reason()).contains("the syncs of a, b were not seen");
    }

    /** Shows a sync of both active members, and a message that needs it. */
    private static RaftScript withDisks(RaftScript trace) {
        trace.write("a", 1, "a", 0).sync("a").send(append("a", "b", 1, entry(1, 2)));
        return trace.write("b", 1, "a", 0).sync("b").send(vote("b", "a", 1));
    }

    private static List<Verdict> verdicts(RaftScript trace) {
        return verdicts(trace.report());
    }

    private static List<Verdict> verdicts(ProtocolReport report) {
        return Stream.of(ProtocolMode.ADVISORY, ProtocolMode.AUTO, ProtocolMode.ENFORCE, ProtocolMode.STRICT)
                .map(mode -> report.result(mode).verdict())
                .toList();
    }

    @Test
    void resultCitesTheEventsAndEscapesNames() {
        ProtocolReport report = script.start("b").send(vote("b", "<c>", 1)).report();

        assertThat(report.findings().get(0).steps())
                .extracting(SequenceDiagram.Step::label)
                .containsExactly("sent vote-response: term 1", "restart", "sent vote-response: term 1");
        assertThat(report.result(ProtocolMode.ENFORCE).evidence().get(0).drawing())
                .contains("&lt;c&gt;")
                .doesNotContain("<c>");
        assertThat(report.result(ProtocolMode.ADVISORY).reason())
                .contains("b voted for both a and <c> in term 1", "advisory");
        assertThat(report.result(ProtocolMode.ADVISORY).details(ProtocolReport.class))
                .contains(report);
    }
}
