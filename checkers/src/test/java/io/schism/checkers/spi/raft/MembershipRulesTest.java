package io.schism.checkers.spi.raft;

import static io.schism.checkers.spi.raft.RaftScript.ack;
import static io.schism.checkers.spi.raft.RaftScript.adding;
import static io.schism.checkers.spi.raft.RaftScript.append;
import static io.schism.checkers.spi.raft.RaftScript.campaign;
import static io.schism.checkers.spi.raft.RaftScript.configuration;
import static io.schism.checkers.spi.raft.RaftScript.entry;
import static io.schism.checkers.spi.raft.RaftScript.vote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.Quorums.Changes;
import io.schism.checkers.raft.RaftEvent.Configured;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.raft.RaftRule;
import io.schism.checkers.raft.RaftRule.Circumstance;
import io.schism.checkers.raft.RaftRule.Deviation;
import io.schism.checkers.spi.raft.ProtocolReport.Harm;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The membership bugs of real libraries, each with the near misses that must not be taken for it. */
final class MembershipRulesTest {
    private static final List<String> ABC = List.of("a", "b", "c");
    private static final List<String> ABD = List.of("a", "b", "d");
    private static final List<String> ABCD = List.of("a", "b", "c", "d");
    private static final Quorums TWO_OF_FOUR =
            Quorums.majorities(Changes.ON_APPEND).withCommitQuorum(4, 2);

    private static RaftScript joint() {
        Deviation[] known = Stream.concat(
                        Deviation.of(
                                "ignored",
                                Circumstance.TRUNCATED,
                                RaftRule.CONFIGURATION_MATCHES,
                                RaftRule.CANDIDATE_ASKS_VOTERS,
                                RaftRule.ELECTED_BY_QUORUM,
                                RaftRule.CHANGE_FROM_LATEST)
                                .stream(),
                        Stream.of(
                                new Deviation("skipped", RaftRule.JOINT_CONSENSUS, Circumstance.NEW_LEADER),
                                new Deviation("reverted", RaftRule.CONFIGURATION_MATCHES, Circumstance.LATE_MESSAGE)))
                .toArray(Deviation[]::new);
        return new RaftScript(Quorums.majorities(Changes.JOINT), known).firstTerm();
    }

    private static LogEntry stable(long term, long index, List<String> voters) {
        return configuration(term, index, voters, List.of());
    }

    /** Lets b depose a and change the voters. Then a catches up, in the append that truncates its log or after it. */
    private static RaftScript changedWithoutA(List<String> voters, boolean oneBatch) {
        LogEntry[] entries = {stable(2, 2, ABC), configuration(2, 3, voters, ABC), stable(2, 4, voters)};
        RaftScript script = joint().elect("b", "c", 2, 1, 1);
        for (LogEntry entry : entries) {
            script.replicate("b", "c", 2, entry).replicate("b", "d", 2, entry);
        }
        return oneBatch
                ? script.commit("b", 2, 4).pass(append("b", "a", 2, entries))
                : script.commit("b", 2, 4)
                        .pass(append("b", "a", 2, entries[0]))
                        .pass(append("b", "a", 2, entries[1], entries[2]));
    }

    @Test
    void remembersTheLateMessageThatRevertedAChangeWhenAnotherFollows() {
        LogEntry change = configuration(2, 3, ABCD, ABC);
        assertThat(changedWithoutA(ABCD, false)
                        .pass(append("b", "c", 2, stable(2, 2, ABC)))
                        .pass(append("b", "c", 2, change))
                        .reports("c", 3, "a", "b", "c")
                        .broken())
                .containsExactly("reverted");
        assertThat(changedWithoutA(ABCD, false)
                        .pass(append("b", "c", 2, change))
                        .reports("c", 3, "a", "b", "c")
                        .broken())
                .containsExactly("configuration-matches");
    }

    @Test
    void recognizesARevertedChangeOnlyAfterAMessageThatItOvertook() {
        assertThat(changedWithoutA(ABCD, false)
                        .pass(append("b", "c", 2, stable(2, 2, ABC)))
                        .reports("c", 4, "a", "b", "c")
                        .broken())
                .containsExactly("reverted");
        assertThat(changedWithoutA(ABCD, false)
                        .pass(append("b", "c", 2, stable(2, 4, ABCD)))
                        .reports("c", 4, "a", "b", "c")
                        .broken())
                .containsExactly("configuration-matches");
    }

    @ParameterizedTest
    @CsvSource({"c, d, reverted", "a, d, configuration-matches", "c, e, configuration-matches"})
    void overwrittenChangeIsKnownOnlyAtTheReceiverOfItsAuthorsSnapshot(String member, String added, String broken) {
        RaftMessage snapshot = RaftMessage.of(MessageType.SNAPSHOT, "a", "c", 1).at(1, 1);
        RaftScript script = joint().send(append("a", "b", 1, configuration(1, 2, ABCD, ABC)))
                .elect("b", "c", 2, 1, 1)
                .replicate("b", "c", 2, stable(2, 2, ABC))
                .commit("b", 2, 2)
                .pass(snapshot);

        script.add(new Configured(script.now(), member, 2, List.of("a", "b", "c", added), ABC));

        assertThat(script.broken()).containsExactly(broken);
    }

    @ParameterizedTest
    @CsvSource({"true, reverted", "false, configuration-matches"})
    void onlyALateSnapshotExplainsARevertedChangeAfterARestart(boolean snapshot, String broken) {
        RaftScript script = changedWithoutA(ABCD, false)
                .pass(
                        snapshot
                                ? RaftMessage.of(MessageType.SNAPSHOT, "b", "c", 2)
                                        .at(2, 2)
                                : append("b", "c", 2, stable(2, 2, ABC)))
                .start("c");

        assertThat(script.reports("c", 4, "a", "b", "c").broken()).containsExactly(broken);
    }

    @Test
    void recognizesALeaderThatRevertsItsOwnChangeOnlyAfterALateMessage() {
        assertThat(changedWithoutA(ABCD, false)
                        .pass(append("a", "b", 1, entry(1, 1)))
                        .reports("b", 4, "a", "b", "c")
                        .broken())
                .containsExactly("reverted");
        assertThat(changedWithoutA(ABCD, false).reports("b", 4, "a", "b", "c").broken())
                .containsExactly("configuration-matches");
    }

    @Test
    void recognizesAChangeThatIsIgnoredAfterATruncation() {
        assertThat(changedWithoutA(ABCD, true).reports("a", 4, "a", "b", "c").broken())
                .containsExactly("ignored");
        assertThat(changedWithoutA(ABD, true).send(campaign("a", "c", 3, 2, 4)).broken())
                .containsExactly("ignored");
        assertThat(changedWithoutA(ABCD, true).elect("a", "c", 3, 2, 4).broken())
                .containsExactly("ignored");
        assertThat(electedByAll(changedWithoutA(ABCD, true), ABC).broken()).containsExactly("ignored");
        electedByAll(changedWithoutA(ABCD, true), ABCD)
                .reports("a", 4, "a", "b", "c", "d")
                .assertClean();
    }

    @ParameterizedTest
    @CsvSource({"true, ignored", "false, configuration-matches"})
    void appendAfterASnapshotTruncatesTheConflictingLogBehindIt(boolean installs, String broken) {
        LogEntry[] change = {configuration(2, 3, ABCD, ABC), stable(2, 4, ABCD)};
        RaftScript script = joint().elect("b", "c", 2, 1, 1).replicate("b", "c", 2, stable(2, 2, ABC));
        for (LogEntry entry : change) {
            script.replicate("b", "c", 2, entry).replicate("b", "d", 2, entry);
        }
        script.commit("b", 2, 4)
                .passUnless(
                        !installs,
                        RaftMessage.of(MessageType.SNAPSHOT, "b", "a", 2).at(2, 2))
                .pass(append("b", "a", 2, change));

        assertThat(script.reports("a", 4, "a", "b", "c").broken()).containsExactly(broken);
    }

    @Test
    void ignoredChangeCorruptsTheLogOnlyWhenALeaderUndoesIt() {
        assertThat(electedByAll(changedWithoutA(ABCD, true), ABC).report().harms())
                .extracting(Harm::deviation)
                .containsExactly("ignored");
        assertThat(changedWithoutA(ABCD, true)
                        .reports("a", 4, "a", "b", "c")
                        .report()
                        .harms())
                .isEmpty();
        assertThat(electedByAll(changedWithoutA(ABCD, false), ABC).report().harms())
                .isEmpty();
    }

    @Test
    void undoingAnUncommittedChangeDoesNotEndTheCheck() {
        RaftScript script = joint().elect("b", "c", 2, 1, 1)
                .replicate("b", "c", 2, stable(2, 2, ABC))
                .pass(append("b", "a", 2, stable(2, 2, ABC), configuration(2, 3, ABCD, ABC)))
                .pass(vote("b", "a", 3))
                .elect("a", "c", 3, 2, 3)
                .send(append("a", "b", 3, stable(3, 4, ABC)));
        assertThat(script.report().harms()).isEmpty();

        assertThat(script.commit("a", 3, 4).broken()).containsExactlyInAnyOrder("ignored", "commit-by-quorum");
    }

    @Test
    void changeThatIsIgnoredWithoutATruncationIsNew() {
        assertThat(changedWithoutA(ABCD, false).reports("a", 4, "a", "b", "c").broken())
                .containsExactly("configuration-matches");
        assertThat(changedWithoutA(ABD, false).send(campaign("a", "c", 3, 2, 4)).broken())
                .containsExactly("candidate-asks-voters");
        assertThat(changedWithoutA(ABCD, false).elect("a", "c", 3, 2, 4).broken())
                .containsExactly("elected-by-quorum");
        assertThat(electedByAll(changedWithoutA(ABCD, false), ABC).broken()).containsExactly("change-from-latest");
    }

    @Test
    void truncationExplainsNeitherARestartedMemberNorAnotherConfiguration() {
        assertThat(changedWithoutA(ABCD, true)
                        .start("a")
                        .reports("a", 4, "a", "b", "c")
                        .broken())
                .containsExactly("configuration-matches");
        assertThat(changedWithoutA(ABCD, true).reports("a", 4, "a", "b").broken())
                .containsExactly("configuration-matches");
        assertThat(changedWithoutA(ABCD, true)
                        .send(campaign("a", "b", 3, 2, 4))
                        .send(append("a", "b", 3))
                        .broken())
                .containsExactly("elected-by-quorum");
    }

    private static RaftScript electedByAll(RaftScript script, List<String> repeated) {
        return script.pass(vote("b", "a", 3))
                .elect("a", "c", 3, 2, 4)
                .send(append("a", "b", 3, stable(3, 5, repeated)));
    }

    /** Elects b while the joint configuration in entry 2 is committed or not. */
    private static RaftScript electedDuringChange(boolean committed) {
        return joint().pass(append("a", "b", 1, configuration(1, 2, ABD, ABC)))
                .passUnless(!committed, ack("b", "a", 1, 2))
                .elect("b", "a", 2, 1, 2);
    }

    @Test
    void recognizesANewLeaderThatSkipsJointConsensus() {
        RaftMessage leaves = append("b", "d", 2, stable(2, 3, ABD));

        assertThat(electedDuringChange(false).send(leaves).broken()).containsExactly("skipped");
        electedDuringChange(true).send(leaves).assertClean();
    }

    @Test
    void leaderThatLeavesEarlyWithALaterEntryIsNew() {
        RaftScript repeated = electedDuringChange(false).send(append("b", "d", 2, configuration(2, 3, ABD, ABC)));
        repeated.assertClean();

        assertThat(repeated.send(append("b", "d", 2, stable(2, 4, ABD))).broken())
                .containsExactly("joint-consensus");
    }

    @Test
    void changeThatNeverReachedTheNetworkIsCheckedOnceItDoes() {
        RaftScript script = joint().send(campaign("a", "d", 2, 1, 2))
                .elect("a", "b", 2, 1, 2)
                .send(append("a", "b", 2, stable(2, 3, ABD)));
        script.assertClean();

        script.send(append("a", "b", 2, configuration(1, 2, ABD, ABC), stable(2, 3, ABD)));

        assertThat(script.broken()).containsExactly("skipped");
    }

    @Test
    void candidateMayKnowALaterConfigurationFromASnapshot() {
        joint().send(append("a", "b", 1, configuration(1, 2, ABCD, ABC)))
                .pass(RaftMessage.of(MessageType.SNAPSHOT, "a", "c", 1).at(1, 1))
                .send(campaign("c", "d", 2, 1, 1))
                .assertClean();
    }

    private static RaftScript groupOfFour(Quorums quorums) {
        return new RaftScript(quorums)
                .firstTerm()
                .replicate("a", "b", 1, adding(1, 2, "d"))
                .replicate("a", "d", 1, adding(1, 2, "d"))
                .commit("a", 1, 2);
    }

    @Test
    void halfOfAnEvenGroupCommitsOnlyIfThatIsDeclared() {
        groupOfFour(TWO_OF_FOUR)
                .replicate("a", "d", 1, entry(1, 3))
                .commit("a", 1, 3)
                .assertClean();
        assertThat(groupOfFour(Quorums.majorities(Changes.ON_APPEND))
                        .replicate("a", "d", 1, entry(1, 3))
                        .commit("a", 1, 3)
                        .broken())
                .containsExactly("commit-by-quorum");
    }

    @Test
    void smallCommitQuorumNeitherElectsNorCommitsItsOwnConfiguration() {
        assertThat(groupOfFour(TWO_OF_FOUR).elect("b", "d", 2, 1, 2).broken()).containsExactly("elected-by-quorum");
        assertThat(new RaftScript(TWO_OF_FOUR)
                        .firstTerm()
                        .replicate("a", "d", 1, adding(1, 2, "d"))
                        .commit("a", 1, 2)
                        .broken())
                .containsExactly("commit-by-quorum");
    }

    @Test
    void twoOfFourNeedNotMeetAMajorityOfThree() {
        RaftMessage removal = append("a", "b", 1, stable(1, 3, ABC));

        groupOfFour(Quorums.majorities(Changes.ON_APPEND)).send(removal).assertClean();
        assertThat(groupOfFour(TWO_OF_FOUR).send(removal).report().findings())
                .singleElement()
                .satisfies(finding -> assertThat(finding.describe())
                        .contains("quorums-intersect", "{a, d} can commit while {b, c} elect a leader"));
    }

    @Test
    void membersThatMayRejectAChangeAreComparedWithEachOther() {
        RaftScript script = groupOfFour(Quorums.majorities(Changes.ON_APPLY))
                .reports("a", 2, "a", "b", "c")
                .reports("b", 2, "a", "b", "c");
        script.assertClean();

        assertThat(script.reports("c", 2, "a", "b", "c", "d").broken()).containsExactly("configuration-matches");
    }

    @Test
    void responseCommitsOnlyAnEntryThatWasReceived() {
        RaftScript script =
                new RaftScript().firstTerm().send(ack("b", "a", 1, 0).withCommit(1));
        script.assertClean();

        assertThat(script.send(ack("c", "a", 1, 0).withCommit(1)).broken()).containsExactly("member-commit-matches");
    }

    @Test
    void rejectsAQuorumThatIsLargerThanItsGroup() {
        assertThatIllegalArgumentException().isThrownBy(() -> TWO_OF_FOUR.withCommitQuorum(3, 4));
    }
}
