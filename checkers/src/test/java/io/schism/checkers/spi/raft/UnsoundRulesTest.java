package io.schism.checkers.spi.raft;

import static io.schism.checkers.spi.raft.RaftScript.ack;
import static io.schism.checkers.spi.raft.RaftScript.append;
import static io.schism.checkers.spi.raft.RaftScript.campaign;
import static io.schism.checkers.spi.raft.RaftScript.configuration;
import static io.schism.checkers.spi.raft.RaftScript.entry;
import static io.schism.checkers.spi.raft.RaftScript.heartbeat;

import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Correct behavior that a tempting rule would report. */
final class UnsoundRulesTest {
    private final RaftScript script = new RaftScript().firstTerm();

    @Test
    void leaderMaySendAndCommitBeforeItsOwnSync() {
        script.write("a", 1, "a", 0)
                .sync("a")
                .replicate("a", "b", 1, entry(1, 2))
                .replicate("a", "c", 1, entry(1, 2))
                .commit("a", 1, 2)
                .assertClean();
    }

    @Test
    void commitIndexMayFallOnALink() {
        script.send(heartbeat("a", "c", 1, 0)).assertClean();
    }

    @Test
    void staleLeaderMayGetASuccessWithANewerTerm() {
        script.elect("b", "c", 2, 1, 1)
                .pass(append("a", "c", 1))
                .pass(ack("c", "a", 2, 0))
                .assertClean();
    }

    @Test
    void leadersOfTwoTermsMayActAtOnce() {
        script.elect("b", "c", 2, 1, 1)
                .replicate("b", "c", 2, entry(2, 2))
                .pass(append("a", "c", 1, entry(1, 2)))
                .assertClean();
    }

    @Test
    void termsOfAMemberMayFall() {
        script.send(RaftMessage.of(MessageType.PRE_VOTE, "b", "c", 5))
                .send(campaign("b", "c", 2, 1, 1))
                .send(ack("b", "a", 1, 1))
                .start("b")
                .send(campaign("b", "c", 3, 1, 1))
                .add(new Sent(0, ack("b", "a", 1, 1), 1))
                .assertClean();
    }

    @Test
    void acknowledgedIndexMayFall() {
        script.replicate("a", "b", 1, entry(1, 2))
                .pass(ack("b", "a", 1, 1))
                .commit("a", 1, 2)
                .assertClean();
    }

    @Test
    void leaderMayInheritACommitThatNobodyAnnounced() {
        script.replicate("a", "b", 1, entry(1, 2))
                .elect("a", "c", 2, 1, 2)
                .commit("a", 2, 2)
                .assertClean();
    }

    @Test
    void newLeaderNeedNotKnowTheLatestCommit() {
        script.replicate("a", "b", 1, entry(1, 2))
                .commit("a", 1, 2)
                .elect("b", "c", 2, 1, 2)
                .commit("b", 2, 1)
                .assertClean();
    }

    @Test
    void quorumNeedNotConsistOfInitialMembers() {
        List<String> next = List.of("a", "d", "e");
        LogEntry joint = configuration(1, 2, next, List.of("a", "b", "c"));
        script.replicate("a", "b", 1, joint)
                .replicate("a", "d", 1, joint)
                .commit("a", 1, 2)
                .replicate("a", "d", 1, configuration(1, 3, next, List.of()))
                .commit("a", 1, 3)
                .elect("d", "e", 2, 1, 3)
                .assertClean();
    }

    @Test
    void memberMayGrantSeveralPreVotesPerTerm() {
        script.pass(RaftMessage.of(MessageType.PRE_VOTE_RESPONSE, "c", "a", 2))
                .pass(RaftMessage.of(MessageType.PRE_VOTE_RESPONSE, "c", "b", 2))
                .assertClean();
    }
}
