package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.json.Json;
import io.schism.cli.CommandRun;
import io.schism.ratis.internal.RatisProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import shaded.schism.tools.jackson.databind.JsonNode;

/** Runs Ratis in lock-step, from the command line and from a test. */
@Timeout(600)
class RatisLockStepIT {
    private static final String WRITE_AT_A_QUORUM = """
            write n1
            deliver append n1>n2
            deliver append-response n2>n1
            """;

    @TempDir
    Path directory;

    @Test
    void findsAStaleReadFromATest() {
        Explorer explorer = explorer().nodes(3).seed(1).set("read", "stale").shrinkLimit(Duration.ZERO);

        assertThatThrownBy(explorer.timeLimit(Duration.ofMinutes(5))::explore)
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("INVALID  explore on Apache Ratis", "seed 1", "reproducer.schedule");
    }

    @Test
    @Tag("smoke")
    void aStaleReadNeedsTheSettingThatAllowsIt() throws IOException {
        Path schedule = schedule("voters=3", WRITE_AT_A_QUORUM + "read n3\ncrash n1\ncrash n2\nheal");

        assertThatThrownBy(() -> explorer().set("read", "stale").replay(schedule))
                .hasMessageContaining("Stale read: n3 returned the writes [] in step 4");
        assertThat(explorer().replay(schedule).resolve("report.html")).exists();
    }

    @Test
    @Tag("smoke")
    void losesAWriteInAPowerFailureOnlyIfItWasAcknowledgedBeforeItsSync() throws IOException {

        Path schedule = schedule("voters=1 disks=on", "hold-sync n1\nwrite n1\npower n1\nheal");

        run(1, "replay " + schedule + " --set flush=unsafe");
        run(0, "replay " + schedule);
    }

    @Test
    void noBaselineOfKnownBugsAcceptsAStaleRead() throws IOException {
        Path schedule = schedule("voters=3", """
                set pre-vote=off
                read n1
                deliver heartbeat n1>n2
                deliver heartbeat-response n2>n1
                timeout n2
                deliver vote n2>n3
                deliver vote-response n3>n2
                deliver append n2>n3
                deliver append-response n3>n2
                deliver append n2>n3
                write n2
                deliver append n2>n3
                deliver append-response n3>n2
                read n1
                """);

        run(1, "replay " + schedule + " --baseline builtin:known-bugs");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ratis-ignored-configuration",
                "ratis-reverted-configuration",
                "ratis-append-after-vote",
                "ratis-double-vote",
                "ratis-forgotten-vote",
                "ratis-unelected-leader",
                "ratis-stale-entries-after-snapshot",
                "ratis-skipped-joint-consensus"
            })
    void replaysAKnownBugExactly(String bug) throws IOException {
        JsonNode result = run(1, "replay ../../docs/found/" + bug + ".schedule --repeat 3");

        assertThat(result.get("failed").asInt()).isEqualTo(3);
        assertThat(result.get("diverged").asInt()).isZero();
        // The reason is the worst violation, which may be a stale read that the broken rule caused.
        assertThat(Path.of(result.get("directory").asString(), "verdict.json"))
                .content()
                .containsPattern("Raft rule \\S+ broken");
    }

    @ParameterizedTest
    @CsvSource({
        "ratis-forgotten-vote, one-vote-per-term",
        "ratis-double-vote, one-vote-per-term",
        "ratis-unelected-leader, one-leader-per-term",
        "ratis-unsynced-first-entry, ack-synced",
        "ratis-resent-append, ack-synced",
        "ratis-replied-index, commit-by-quorum",
        "ratis-add-drops-listeners, Lost member",
        "ratis-single-voter-stale-read, Stale read"
    })
    void reproducesABugOfTheCatalog(String bug, String violation) throws IOException {
        assertThat(run(1, "replay builtin:" + bug).get("reason").asString()).contains(violation);
    }

    @Test
    void losesTheListenerOnlyInAddMode() throws IOException {
        String replay = "replay ../../docs/found/ratis-add-drops-listeners.schedule";

        assertThat(run(1, replay).get("reason").asString()).contains("Lost member");
        run(0, replay + " --set reconfigure=compare-and-set");
    }

    @Test
    void passesANativePropertyThrough() throws IOException {
        String replay = "replay " + schedule("voters=3", "heal") + " --set raft.server.read.read-index.type=";

        assertThat(run(1, replay + "REPLIED_INDEX").get("reason").asString()).contains("commit-by-quorum");
        run(0, replay + "APPLIED_INDEX");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "snapshot-files=several",
                "snapshot-files=large",
                "raft.server.log.appender.install.snapshot.enabled=false --set bootstrap=per-node",
                "appender=blocking",
                "state-machine-data=on"
            })
    void aNewMemberRecoversFromItsSnapshotOnEveryKindOfStateMachine(String setting) throws IOException {
        run(
                0,
                "replay " + schedule("voters=3", "heal\ncompact n1\nadd-voter n1 n4\nsettle\nheal\nrestart n4\nheal")
                        + " --set " + setting);
    }

    @ParameterizedTest
    @CsvSource({
        "async-send, async-send-read-only",
        "blocking-send, async-send-read-only-unordered",
        "message-stream-stream-async, blocking-send-read-only"
    })
    void servesRequestsThroughTheClient(String write, String read) throws IOException {
        Path schedule = schedule("voters=3", "write n2\nwrite-large n1\nheal\ncheck-logs");

        run(0, "replay " + schedule + " --set write-with=" + write + " --set read-with=" + read);
    }

    @Test
    void theClientRetriesNoWriteThatTheRetryCacheHasForgotten() throws IOException {
        Path schedule = schedule("voters=3", "write n1\n" + "tick n1\n".repeat(22) + "heal");

        run(
                0,
                "replay " + schedule + " --set write-with=async-send --set raft.server.retrycache.expirytime=1s"
                        + " --set election-timeout=5s");
    }

    private Explorer explorer() {
        return Explorer.of(new RatisProvider()).runs(directory);
    }

    private Path schedule(String cluster, String steps) throws IOException {
        return Files.writeString(
                Files.createTempFile(directory, "test", ".schedule"),
                "system ratis\ncluster " + cluster + "\nset election-timeout=300ms\nset step-down-wait=0s\n" + steps);
    }

    private JsonNode run(int exit, String command) throws IOException {
        CommandRun run = CommandRun.of((command + " --json --runs " + directory).split(" "));
        assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(exit);
        return Json.plainMapper().readTree(run.out());
    }
}
