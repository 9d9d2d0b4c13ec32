package io.schism.harness.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.harness.commands.console.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code schism tune --check} names as wrong without starting a cluster. */
class TuneCommandTest {
    @Test
    void namesAnElectionTimeoutBelowTheRoundTrip() {
        CommandRun run = CommandRun.of("tune", "--check", "heartbeat=10ms,election-timeout=60ms", "--rtt", "80ms");

        assertThat(run.exit()).isEqualTo(ExitCode.INVALID.number());
        assertThat(run.out()).contains("INVALID  The election time-out (60 ms) is not above the round trip (80 ms)");
    }

    @Test
    void namesASessionTimeoutBelowThePause() {
        CommandRun run = CommandRun.of("tune", "--check", "session-timeout=2s", "--pause", "3s");

        assertThat(run.exit()).isEqualTo(ExitCode.INVALID.number());
        assertThat(run.out()).contains("INVALID  The session time-out (2 s) is not above the pause (3 s)");
    }

    @Test
    void namesLogsWithoutPausesAndWhatLogsDoNotTell(@TempDir Path folder) throws IOException {
        Path log = Files.writeString(folder.resolve("n1.log"), "n1 became leader\n");

        CommandRun run = CommandRun.of("tune", "--from-logs", log.toString());

        assertThat(run.exit()).isEqualTo(ExitCode.USAGE.number());
        assertThat(run.err())
                .contains("no pause is noted in 1 file; give --pause yourself", "Logs are silent about short");
    }

    @Test
    void usesThePauseOfALogOfAnOldRatis(@TempDir Path folder) throws IOException {
        Path log = Files.writeString(
                folder.resolve("n1.log"),
                "WARN JvmPauseMonitor - Detected pause in JVM or host machine (eg GC): pause of approximately 4321ms\n");

        CommandRun run = CommandRun.of("tune", "--from-logs", log.toString(), "--check", "session-timeout=2s");

        assertThat(run.out()).contains("4.32 s", "is not above the pause (4.32 s)");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--system raft --etcd-binary 3.5 | --etcd-binary needs --system etcd",
                "--check heartbeat=1.5ms,election-timeout=1s | heartbeat must be whole milliseconds",
                "--env ssh | --env ssh needs machines",
                "--env ssh --hosts a,b,c --rtt 5ms | --rtt has no effect with --env ssh",
                "--env docker | must be local or ssh",
                "--budget 0s | --budget (0s) must be longer",
                "--rtt 1,5ms | is not a duration; write it as 500ms, 1.5s or 1m30s"
            })
    void refusesWrongUsage(String arguments, String reason) {
        CommandRun run = CommandRun.of(("tune " + arguments).split(" "));

        assertThat(run.exit()).isEqualTo(ExitCode.USAGE.number());
        assertThat(run.err()).contains(reason);
    }

    @Test
    void refusesSessionsWhereThereAreNone() {
        CommandRun run = CommandRun.of("tune", "--check", "session-timeout=2s", "--system", "raft");

        assertThat(run.exit()).isEqualTo(ExitCode.USAGE.number());
        assertThat(run.err()).contains("session-timeout needs --system etcd");
    }
}
