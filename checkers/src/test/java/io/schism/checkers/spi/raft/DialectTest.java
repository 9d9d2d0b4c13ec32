package io.schism.checkers.spi.raft;

import static io.schism.checkers.spi.raft.RaftScript.ack;
import static io.schism.checkers.spi.raft.RaftScript.append;
import static io.schism.checkers.spi.raft.RaftScript.campaign;
import static io.schism.checkers.spi.raft.RaftScript.entry;
import static io.schism.checkers.spi.raft.RaftScript.heartbeat;
import static io.schism.checkers.spi.raft.RaftScript.vote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.schism.checkers.CheckResult;
import io.schism.checkers.raft.Dialect;
import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.spi.raft.ProtocolReport.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;

class DialectTest {
    private static final Dialect PULLING = new Dialect(true, List.of("heartbeat-commit-matched"));

    private static RaftScript script(Dialect dialect) {
        return new RaftScript(Quorums.majorities(Quorums.Changes.ON_APPEND), dialect);
    }

    private static RaftScript restartedAfterAcknowledging() {
        return script(PULLING).firstTerm().replicate("a", "b", 1, entry(1, 2)).start("b");
    }

    /** Lets b acknowledge entry 2 of term 1, which c, the leader of term 2, lacks. */
    private static RaftScript deposedBeforeCommitting() {
        return new RaftScript(Quorums.majorities(Quorums.Changes.ON_APPEND), PULLING, "a", "b", "c", "d", "e")
                .pass(campaign("a", "c", 1, 0, 0))
                .pass(vote("c", "a", 1))
                .elect("a", "b", 1, 0, 0)
                .pass(append("a", "b", 1, entry(1, 1), entry(1, 2)))
                .pass(ack("b", "a", 1, 2).at(1, 2))
                .pass(append("a", "c", 1, entry(1, 1)))
                .pass(campaign("c", "d", 2, 1, 1))
                .pass(vote("d", "c", 2))
                .elect("c", "e", 2, 1, 1);
    }

    @Test
    void namesInapplicableRuleInsteadOfCountingIt() {
        ProtocolReport report =
                script(PULLING).firstTerm().send(heartbeat("a", "c", 1, 0)).report();

        assertThat(report.cases()).doesNotContainKey("heartbeat-commit-matched");
        assertThat(report.result(ProtocolMode.AUTO).reason()).endsWith("; 1 rule not applicable");
        assertThat(report.result(ProtocolMode.AUTO)
                        .details(ProtocolReport.class)
                        .orElseThrow()
                        .notApplicable())
                .contains(List.of("heartbeat-commit-matched"));
    }

    @Test
    void storesTheResultOfTheStandardDialectWithoutInapplicableRules() {
        ProtocolReport report = script(Dialect.STANDARD).firstTerm().report();
        CheckResult result = report.result(ProtocolMode.AUTO);

        assertThat(result.details()).doesNotContainKey("notApplicable");
        assertThat(result.details(ProtocolReport.class)).contains(report);
    }

    @Test
    void tellsARecoveredEntryFromALaterOneThatWasNotSynced() {
        ProtocolReport report = script(PULLING)
                .firstTerm()
                .write("c", 1, "a", 0)
                .sync("c")
                .pass(append("a", "c", 1, entry(1, 1)))
                .write("c", entry(1, 1))
                .start("c")
                .send(ack("c", "a", 1, 1).at(1, 1))
                .pass(append("a", "c", 1, entry(1, 2)))
                .write("c", entry(1, 2))
                .send(ack("c", "a", 1, 2).at(1, 2))
                .report();

        assertThat(report.findings())
                .extracting(Finding::rule, finding -> finding.facts().contains("recovered"))
                .containsExactly(tuple("ack-synced", true), tuple("ack-synced", false));
    }

    @Test
    void reportsFetchThatLacksAnEntryAcknowledgedBeforeTheRestart() {
        assertThat(restartedAfterAcknowledging()
                        .send(ack("b", "a", 1, 1).at(1, 1))
                        .broken())
                .containsExactly("ack-survives-restart");
        restartedAfterAcknowledging().send(ack("b", "a", 1, 2).at(1, 2)).assertClean();
    }

    @Test
    void reportsLostEntryAlsoInTheFetchOfALaterTerm() {
        RaftMessage fetch = RaftMessage.of(MessageType.HEARTBEAT_RESPONSE, "b", "a", 2);

        assertThat(restartedAfterAcknowledging().send(fetch.at(1, 1)).broken()).containsExactly("ack-survives-restart");
        restartedAfterAcknowledging().send(fetch.at(1, 2)).send(fetch).assertClean();
    }

    @Test
    void letsOnlyADivergingEpochTruncateAnAcknowledgedEntry() {
        RaftMessage diverging = RaftMessage.of(MessageType.APPEND, "c", "b", 2).at(0, 1);
        RaftMessage truncated =
                RaftMessage.of(MessageType.HEARTBEAT_RESPONSE, "b", "c", 2).at(1, 1);

        deposedBeforeCommitting().pass(diverging).start("b").send(truncated).assertClean();
        assertThat(deposedBeforeCommitting()
                        .send(diverging)
                        .start("b")
                        .send(truncated)
                        .broken())
                .containsExactly("ack-survives-restart");
    }

    @Test
    void letsOnlyObserversFetchWithoutSyncing() {
        fetchesUnsynced(PULLING, "observer").assertClean();
        assertThat(fetchesUnsynced(PULLING, "c").broken()).containsExactly("ack-synced");
        assertThat(fetchesUnsynced(Dialect.STANDARD, "learner").broken()).containsExactly("ack-synced");
    }

    private static RaftScript fetchesUnsynced(Dialect dialect, String member) {
        return script(dialect)
                .firstTerm()
                .write(member, 1, "a", 0)
                .sync(member)
                .pass(append("a", member, 1, entry(1, 1)))
                .write(member, entry(1, 1))
                .send(ack(member, "a", 1, 1).at(1, 1));
    }
}
