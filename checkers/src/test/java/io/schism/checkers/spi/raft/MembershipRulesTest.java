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
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.Quorums.Changes;
import io.schism.checkers.raft.RaftEvent.Configured;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The membership bugs of real libraries, each with the near misses that must not be taken for it. */
final class MembershipRulesTest {
    private static final List<String> ABC = List.of("a", "b", "c");
    private static final List<String> ABD = List.of("a", "b", "d");
    private static final List<String> ABCD = List.of("a", "b", "c", "d");
    private static final Quorums TWO_OF_FOUR =
            Quorums.majorities(Changes.ON_APPEND).withCommitQuorum(4, 2);

    private static RaftScript joint() {

        return new RaftScript(Quorums.majorities(Changes.JOINT)).firstTerm();
    }

    private static LogEntry stable(long term, long index, List<String> voters) {
        return configuration(term, index, voters, List.of());
    }

    /** Lets b depose a and change the voters. Then a catches up, in the append that truncates its log. */
    private static RaftScript changedWithoutA(List<String> voters) {
        LogEntry[] entries = {stable(2, 2, ABC), configuration(2, 3, voters, ABC), stable(2, 4, voters)};
        RaftScript script = joint().elect("b", "c", 2, 1, 1);
        for (LogEntry entry : entries) {
            script.replicate("b", "c", 2, entry).replicate("b", "d", 2, entry);
        }
        return script.commit("b", 2, 4).pass(append("b", "a", 2, entries));
    }

    @Test
    void reportsAMemberThatIgnoresAChange() {
        assertThat(changedWithoutA(ABCD).reports("a", 4, "a", "b", "c").facts())
                .containsExactly("configuration-matches outdatedConfiguration");
        assertThat(changedWithoutA(ABCD).reports("a", 4, "a", "b").facts()).containsExactly("configuration-matches");
        assertThat(changedWithoutA(ABD).send(campaign("a", "c", 3, 2, 4)).facts())
                .containsExactly("candidate-asks-voters outdatedConfiguration");
        assertThat(changedWithoutA(ABCD).elect("a", "c", 3, 2, 4).broken()).containsExactly("elected-by-quorum");
        assertThat(electedByAll(changedWithoutA(ABCD), ABC).broken()).containsExactly("change-from-latest");
        electedByAll(changedWithoutA(ABCD), ABCD)
                .reports("a", 4, "a", "b", "c", "d")
                .assertClean();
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

        assertThat(electedDuringChange(false).send(leaves).facts()).containsExactly("joint-consensus firstEntry");
        electedDuringChange(true).send(leaves).assertClean();
    }

    @Test
    void leaderThatLeavesEarlyWithALaterEntryIsNew() {
        RaftScript repeated = electedDuringChange(false).send(append("b", "d", 2, configuration(2, 3, ABD, ABC)));
        repeated.assertClean();

        assertThat(repeated.send(append("b", "d", 2, stable(2, 4, ABD))).facts())
                .containsExactly("joint-consensus");
    }

    @Test
    void changeThatNeverReachedTheNetworkIsCheckedOnceItDoes() {
        RaftScript script = joint().send(campaign("a", "d", 2, 1, 2))
                .elect("a", "b", 2, 1, 2)
                .send(append("a", "b", 2, stable(2, 3, ABD)));
        script.assertClean();

        script.send(append("a", "b", 2, configuration(1, 2, ABD, ABC), stable(2, 3, ABD)));

        assertThat(script.facts()).containsExactly("joint-consensus firstEntry");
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
                .satisfies(finding -> assertThat(finding.describe(TimeFormat.SECONDS))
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

    /** Replaces c with d, and ends the joint configuration in the message that announces its commit. */
    private static RaftScript leftJoint(boolean oldMajority, long commit) {
        LogEntry[] entries = {configuration(1, 2, ABD, ABC), entry(1, 3)};
        return joint().pass(append("a", "d", 1, entries))
                .pass(ack("d", "a", 1, commit))
                .pass(append("a", "c", 1, entries))
                .passUnless(!oldMajority, ack("c", "a", 1, 2))
                .send(append("a", "d", 1, stable(1, 4, ABD)).withCommit(commit));
    }

    @Test
    void entryThatEndsAJointConfigurationDoesNotJustifyItsCommit() {
        assertThat(leftJoint(false, 2).facts()).containsExactlyInAnyOrder("joint-consensus", "commit-by-quorum");
        assertThat(leftJoint(false, 3).facts()).containsExactly("joint-consensus");
        leftJoint(true, 2).assertClean();
        leftJoint(true, 3).assertClean();
    }

    private static RaftScript addedThenRemoved(boolean majority) {
        return new RaftScript()
                .firstTerm()
                .replicate("a", "d", 1, adding(1, 2, "d"))
                .pass(append("a", "b", 1, adding(1, 2, "d")))
                .passUnless(!majority, ack("b", "a", 1, 2))
                .send(append("a", "d", 1, removing(1, 3, "c")));
    }

    @Test
    void singleChangeDoesNotJustifyTheCommitOfThePreviousOne() {
        assertThat(addedThenRemoved(false).broken()).containsExactly("one-change-at-a-time");
        addedThenRemoved(true).assertClean();
    }

    @Test
    void leaderThatSkippedJointConsensusBreaksNoFurtherRuleByCommitting() {
        assertThat(electedDuringChange(false)
                        .replicate("b", "d", 2, stable(2, 3, ABD))
                        .commit("b", 2, 3)
                        .facts())
                .containsExactly("joint-consensus firstEntry");
    }

    @Test
    void reportsAMemberWithoutVoters() {
        assertThat(changedWithoutA(ABCD).reports("d", 4).facts())
                .containsExactly("configuration-matches outdatedConfiguration");
        changedWithoutA(ABCD).reports("d", 0).assertClean();
    }

    /** Lets b commit its own entry 2, which replaces the change that a has in entry 3. */
    private static RaftScript truncatedChange() {
        return joint().send(append("a", "b", 1, entry(1, 2), configuration(1, 3, ABCD, ABC)))
                .elect("b", "c", 2, 1, 1)
                .replicate("b", "a", 2, stable(2, 2, ABC))
                .commit("b", 2, 2);
    }

    private static RaftScript usingEntry3(RaftScript script, String member, long applied, List<String> voters) {
        return script.add(new Configured(script.now(), member, applied, 3, voters, ABC));
    }

    @Test
    void reportsAnUnappliedConfigurationThatWasTruncated() {
        assertThat(usingEntry3(truncatedChange(), "a", 2, ABCD).facts())
                .containsExactly("configuration-matches outdatedConfiguration");
        usingEntry3(truncatedChange(), "a", 1, ABCD).assertClean();
    }

    @Test
    void onlyTheLeaderAndTheReceiverOfASnapshotMayUseAnUnsentConfiguration() {
        RaftMessage snapshot = RaftMessage.of(MessageType.SNAPSHOT, "b", "a", 2).at(1, 1);

        assertThat(usingEntry3(truncatedChange(), "a", 2, ABD).facts()).containsExactly("configuration-matches");
        usingEntry3(truncatedChange(), "b", 2, ABD).assertClean();
        usingEntry3(truncatedChange().pass(snapshot), "a", 2, ABD).assertClean();
    }
}
