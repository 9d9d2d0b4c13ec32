package io.schism.checkers.spi.raft;

import static io.schism.checkers.spi.raft.RaftScript.ack;
import static io.schism.checkers.spi.raft.RaftScript.adding;
import static io.schism.checkers.spi.raft.RaftScript.append;
import static io.schism.checkers.spi.raft.RaftScript.campaign;
import static io.schism.checkers.spi.raft.RaftScript.entry;
import static io.schism.checkers.spi.raft.RaftScript.removing;
import static io.schism.checkers.spi.raft.RaftScript.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.Quorums.Changes;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the rules tolerate, each beside a bug that the tolerance must not hide. */
final class RaftTolerancesTest {

    private static RaftScript acknowledgesUnsyncedInLaterTerm(boolean overwritten) {
        return new RaftScript()
                .firstTerm()
                .replicate("a", "c", 1, entry(1, 1))
                .pass(append("a", "b", 1, entry(1, 2)))
                .elect("c", "a", 2, 1, 1)
                .passUnless(!overwritten, append("c", "b", 2, entry(2, 2)))
                .write("b", 2, "", 0)
                .sync("b")
                .send(ack("b", "a", 1, 2));
    }

    @Test
    void laterTermExcusesAnUnsyncedAckOnlyIfItsLeaderReachedTheMember() {
        assertThat(acknowledgesUnsyncedInLaterTerm(false).broken()).containsExactly("ack-synced");
        acknowledgesUnsyncedInLaterTerm(true).assertClean();
        assertThat(acknowledgesUnsyncedInLaterTerm(true).report().excused()).isOne();
    }

    /** Lets b vote for a in term 1, with another term and vote on its disk. */
    private static RaftScript votesWith(long term, String vote, boolean synced) {
        return new RaftScript()
                .pass(campaign("a", "b", 1, 0, 0))
                .write("b", 1, "", 0)
                .sync("b")
                .write("b", term, vote, 0)
                .syncUnless(!synced, "b")
                .send(vote("b", "a", 1));
    }

    @Test
    void syncedLaterTermStandsForAVote() {
        assertThat(votesWith(2, "", true).broken()).isEmpty();
        assertThat(votesWith(2, "", false).broken()).containsExactly("vote-synced");
        assertThat(votesWith(1, "c", true).broken()).contains("vote-synced");
    }

    /** Lets c retry a read after entry 2 was committed. Only entry 1 was before its first attempt. */
    private static RaftScript retriedRead(long index, boolean confirmed) {
        RaftMessage request = RaftMessage.of(MessageType.READ_INDEX, "c", "a", 0);
        return new RaftScript()
                .firstTerm()
                .pass(append("a", "b", 1, entry(1, 2)))
                .passUnless(confirmed, ack("b", "a", 1, 2))
                .pass(request)
                .passUnless(!confirmed, ack("b", "a", 1, 2))
                .commit("a", 1, 2)
                .pass(request)
                .send(RaftMessage.of(MessageType.READ_INDEX_RESPONSE, "a", "c", 1)
                        .at(0, index));
    }

    @Test
    void retriedReadCountsFromItsFirstAttempt() {
        retriedRead(1, true).assertClean();
        assertThat(retriedRead(0, true).broken()).contains("read-index-current");
        assertThat(retriedRead(2, false).broken()).containsExactly("read-index-confirmed");
    }

    @Test
    void snapshotHoldsOnlyCommittedEntries() {
        RaftMessage snapshot = RaftMessage.of(MessageType.SNAPSHOT, "a", "c", 1);
        RaftMessage response = RaftMessage.of(MessageType.SNAPSHOT_RESPONSE, "c", "a", 1);

        new RaftScript()
                .firstTerm()
                .pass(snapshot.at(1, 1))
                .pass(response.at(0, 1))
                .assertClean();
        assertThat(new RaftScript().firstTerm().pass(snapshot.at(1, 2)).broken())
                .containsExactly("member-commit-justified");
        assertThat(new RaftScript()
                        .firstTerm()
                        .pass(response.at(0, 2))
                        .commit("a", 1, 2)
                        .broken())
                .containsExactly("member-commit-justified");
    }

    private static RaftScript firstTerm(Changes changes) {
        return new RaftScript(Quorums.majorities(changes)).firstTerm();
    }

    @Test
    void onlyASingleVoterLeadsATermWithoutVoteRequests() {
        RaftMessage leads = append("a", "b", 2);
        RaftScript alone = firstTerm(Changes.ON_APPLY)
                .replicate("a", "b", 1, adding(1, 2, "rejected"))
                .replicate("a", "b", 1, removing(1, 3, "c"))
                .replicate("a", "b", 1, removing(1, 4, "b"))
                .send(leads);

        assertThat(firstTerm(Changes.JOINT).send(leads).broken()).containsExactly("elected-by-quorum");
        assertThat(firstTerm(Changes.ON_APPLY).send(leads).broken()).containsExactly("elected-by-quorum");
        assertThat(alone.broken()).isEmpty();
        assertThat(alone.report().notChecked()).singleElement().asString().contains("lacks the vote requests");
    }

    private static RaftScript twoVoters(Changes changes) {
        return firstTerm(changes).replicate("a", "b", 1, removing(1, 2, "c")).commit("a", 1, 2);
    }

    @Test
    void unsentEntryMayHaveRemovedTheOnlyFollower() {
        RaftMessage addition = append("a", "d", 1, adding(1, 4, "d")).withCommit(3);
        RaftMessage snapshot = RaftMessage.of(MessageType.SNAPSHOT, "a", "d", 1).at(1, 3);

        for (RaftMessage first : List.of(addition, snapshot)) {
            RaftScript alone = twoVoters(Changes.ON_APPEND).send(first);
            assertThat(alone.broken()).isEmpty();
            assertThat(alone.report().notChecked()).singleElement().asString().contains("single voter");
            assertThat(twoVoters(Changes.ON_APPLY).send(first).broken()).isNotEmpty();
            assertThat(firstTerm(Changes.ON_APPEND).send(first).broken()).isNotEmpty();
        }
        assertThat(twoVoters(Changes.ON_APPEND)
                        .send(append("a", "b", 1, entry(1, 3)))
                        .commit("a", 1, 3)
                        .broken())
                .containsExactly("commit-by-quorum");
    }

    private static RaftScript addedSilentVoter() {
        return firstTerm(Changes.ON_APPLY)
                .replicate("a", "b", 1, adding(1, 2, "d"))
                .commit("a", 1, 2);
    }

    private static RaftScript commitWithTwo(RaftScript script) {
        return script.replicate("a", "b", 1, entry(1, 3)).commit("a", 1, 3);
    }

    @Test
    void previousQuorumCommitsOnlyUntilTheLeaderReportsTheChange() {
        assertThat(commitWithTwo(addedSilentVoter().reports("a", 2, "a", "b", "c", "d"))
                        .broken())
                .containsExactly("commit-by-quorum");
        commitWithTwo(addedSilentVoter().reports("b", 2, "a", "b", "c", "d")).assertClean();
        commitWithTwo(addedSilentVoter().reports("a", 2, "a", "b", "c")).assertClean();
        addedSilentVoter()
                .replicate("a", "b", 1, entry(1, 3))
                .reports("a", 2, "a", "b", "c", "d")
                .commit("a", 1, 3)
                .assertClean();
    }

    private static RaftScript catchingUp(long acknowledged, long commit) {
        RaftScript script =
                new RaftScript().firstTerm().replicate("a", "b", 1, entry(1, 2)).replicate("a", "b", 1, entry(1, 3));
        for (long index = 1; index <= acknowledged; index++) {
            script.pass(append("a", "c", 1, entry(1, index)).withCommit(3));
        }
        return script.send(ack("c", "a", 1, acknowledged).withCommit(commit));
    }

    @Test
    void notesWhetherACommitExceedsTheFirstBatchByOne() {
        catchingUp(1, 1).assertClean();
        assertThat(catchingUp(1, 2).facts()).containsExactly("member-commit-matches afterFirstBatch");
        assertThat(catchingUp(1, 3).facts()).containsExactly("member-commit-matches");
        assertThat(catchingUp(2, 3).facts()).containsExactly("member-commit-matches");
    }
}
