package io.schism.checkers.spi.raft;

import static io.schism.checkers.spi.raft.RaftScript.adding;
import static io.schism.checkers.spi.raft.RaftScript.append;
import static io.schism.checkers.spi.raft.RaftScript.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.raft.RaftRule;
import io.schism.checkers.raft.RaftRule.Circumstance;
import io.schism.checkers.raft.RaftRule.Deviation;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OverlappingSnapshotTest {
    @ParameterizedTest
    @CsvSource({"true, true, kept", "false, true, leader-append-only", "true, false, leader-append-only"})
    void isKnownOnlyIfASnapshotCoveredAPartOfAConflictingLog(boolean longer, boolean installs, String broken) {
        RaftScript script = new RaftScript(
                        new Deviation("kept", RaftRule.LEADER_APPEND_ONLY, Circumstance.OVERLAPPING_SNAPSHOT))
                .firstTerm();
        script.send(append("a", "b", 1, entry(1, 2)));
        if (longer) {
            script.send(append("a", "b", 1, entry(1, 3)));
        }
        script.elect("b", "c", 2, 1, 1).replicate("b", "c", 2, entry(2, 2));
        script.pass(
                installs
                        ? RaftMessage.of(MessageType.SNAPSHOT, "b", "a", 2).at(2, 2)
                        : append("b", "a", 2, entry(2, 2)));

        script.elect("a", "c", 3, 2, 2).send(append("a", "c", 3, entry(1, 2)));

        assertThat(script.broken()).contains(broken);
    }

    @ParameterizedTest
    @CsvSource({"a, 2, kept", "a, 1, configuration-matches", "c, 2, configuration-matches"})
    void overwrittenChangeIsKnownOnlyIfTheMemberHadItAndASnapshotCoveredIt(String member, long covered, String broken) {
        RaftScript script = new RaftScript(
                        new Deviation("kept", RaftRule.CONFIGURATION_MATCHES, Circumstance.OVERLAPPING_SNAPSHOT))
                .firstTerm()
                .send(append("a", "b", 1, adding(1, 2, "d")))
                .elect("b", "c", 2, 1, 1)
                .replicate("b", "c", 2, entry(2, 2))
                .replicate("b", "c", 2, entry(2, 3))
                .commit("b", 2, 3);

        script.pass(RaftMessage.of(MessageType.SNAPSHOT, "b", member, 2).at(covered, covered))
                .reports(member, 3, "a", "b", "c", "d");

        assertThat(script.broken()).containsExactly(broken);
    }
}
