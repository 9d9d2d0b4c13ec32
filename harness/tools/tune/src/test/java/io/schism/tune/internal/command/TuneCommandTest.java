package io.schism.tune.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.file.DirectoryTree;
import io.schism.cli.CommandRun;
import io.schism.cli.spi.console.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the problems that {@code schism tune} reports without starting a cluster. */
class TuneCommandTest {
    @TempDir
    Path runs;

    @Test
    void reportsInvalidWhenElectionTimeoutIsBelowRoundTrip() {
        CommandRun run = tune("--check", "heartbeat=10ms,election-timeout=60ms", "--rtt", "80ms");

        assertThat(run.exit()).isEqualTo(ExitCode.INVALID.number());
        assertThat(run.out()).contains("INVALID  The election timeout (60 ms) is not above the round trip (80 ms)");
    }

    @Test
    void everyOutputStartsWithTheProblemOfAnUnhealthyCluster(@TempDir Path directory) throws IOException {
        Path log = Files.writeString(directory.resolve("n1.log"), """
                {"level":"info","ts":"2026-02-03T08:00:00.000Z","msg":"starting an etcd server","heartbeat-interval":"100ms","election-timeout":"1s"}
                {"level":"info","ts":"2026-02-03T08:00:01.000Z","logger":"raft","msg":"3c became leader at term 2"}
                {"level":"warn","ts":"2026-02-03T08:12:03.000Z","msg":"slow fdatasync","took":"1.4s","expected-duration":"1s"}
                {"level":"warn","ts":"2026-02-03T09:12:03.000Z","msg":"alarm raised","alarm":"NOSPACE","from":"3c"}
                """);

        CommandRun run = tune("--from-logs", log.toString(), "--nodes=3", "--rtt=1ms", "--pause=2s");

        assertThat(run.exit()).as(run.out()).isZero();
        assertThat(run.out()).startsWith("UNHEALTHY").contains("CHANGE  ");
        assertThat(stored("summary.md")).containsPattern("^## . UNHEALTHY.*\n\n.*every write fails");
        assertThat(stored("tune.json"))
                .containsPattern("\"title\":\"UNHEALTHY\",\"color\":\"unknown\",\"lead\":\"[^\"]*every write fails");
        assertThat(stored("junit.xml")).containsPattern("UNHEALTHY\n.*every write fails");
        assertThat(stored("tune.html"))
                .containsPattern(
                        "(?s)<header class=\"verdict unknown.*?UNHEALTHY.*?every write fails.*?CHANGE.*?</header>")
                .containsPattern("</details>\\s*<h3>What it costs</h3>\\s*<ul>.*\n.*\n<li>During the rollout")
                .contains("Requirements with heartbeat ")
                .doesNotContain("stalls cause in the simulation");
    }

    @Test
    void showsTheLoggedSettingInTheTermsOfItsSystem() {
        CommandRun run = tune("--verbose", "--from-logs", "src/test/resources/tuning/inputs/two-of-five-are-cut-off");

        assertThat(run.out()).containsPattern("Log of m1: .*, min 1 s/max 2 s").doesNotContain(", 500 ms/2 s");
    }

    @Test
    void takesTheCurrentSettingFromTheFileOfTheCluster(@TempDir Path directory) throws IOException {
        Path unit = Files.writeString(directory.resolve("etcd.service"), """
                [Service]
                ExecStart=/usr/bin/etcd --heartbeat-interval=200 --election-timeout=2000
                """);
        Path plan = Files.writeString(directory.resolve("plan.yaml"), "from: etcd.service\n");

        assertThat(tune("--from", unit.toString(), "--no-confirm").out()).contains("200 ms/2 s (from " + unit + ")");
        assertThat(tune(plan.toString()).out()).contains("200 ms/2 s (from " + unit + ")");
        assertThat(tune(plan.toString(), "--current", "300ms/3s").out()).contains("300 ms/3 s (from --current)");
    }

    @Test
    void namesTheSourceOfTheCurrentSetting(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("plan.yaml"), "current: 100ms/1s\n");

        assertThat(tune(file.toString()).out()).contains("100 ms/1 s (from " + file + ")");
        assertThat(tune(file.toString(), "--current", "200ms/2s").out()).contains("200 ms/2 s (from --current)");
    }

    @ParameterizedTest
    @CsvSource({"--no-confirm, 70, KEEP", "--check=100ms/50ms, 1, INVALID"})
    void printsItsResultIfItCannotStoreIt(String option, int exit, String label) throws IOException {
        Files.writeString(runs.resolve("tune"), "in the way");

        CommandRun run = tune(option);

        assertThat(run.exit()).as(run.err()).isEqualTo(exit);
        assertThat(run.out()).startsWith(label).doesNotContain("tune.html");
        assertThat(run.err()).hasLineCount(1).startsWith("schism: cannot create");
    }

    private String stored(String name) throws IOException {
        return Files.readString(
                DirectoryTree.entries(runs.resolve("tune")).get(0).resolve(name));
    }

    @Test
    void reportsInvalidWhenSessionTimeoutIsBelowPause() {
        CommandRun run = tune("--check", "session-timeout=2s", "--pause", "3s");

        assertThat(run.exit()).isEqualTo(ExitCode.INVALID.number());
        assertThat(run.out()).contains("INVALID  The session timeout (2 s) is not above the pause (3 s)");
    }

    @Test
    void reportsUsageErrorWhenLogsContainNoPause(@TempDir Path directory) throws IOException {
        Path log = Files.writeString(directory.resolve("n1.log"), "n1 became leader\n");

        CommandRun run = CommandRun.of("tune", "--from-logs", log.toString());

        assertThat(run.exit()).isEqualTo(ExitCode.USAGE.number());
        assertThat(run.err()).contains("no line in 1 file looks like a log of etcd or ratis", "set --pause instead");
    }

    @Test
    void readsPauseFromLegacyRatisLog(@TempDir Path directory) throws IOException {
        Path log = Files.writeString(
                directory.resolve("n1.log"),
                "WARN JvmPauseMonitor - Detected pause in JVM or host machine (eg GC): pause of approximately 4321ms\n");

        CommandRun run = tune("--from-logs", log.toString(), "--check", "session-timeout=2s");

        assertThat(run.out()).contains("4.32 s", "is not above the pause (4.32 s)");
    }

    @Test
    void rejectsSettingWhenSlowFsyncCausedElection(@TempDir Path directory) throws IOException {
        Path log = Files.writeString(directory.resolve("n1.log"), """
                {"ts":"2026-02-03T08:12:03.000Z","msg":"slow fdatasync","took":"2.4s","expected-duration":"1s"}
                {"ts":"2026-02-03T08:12:03.011Z","msg":"raft.node: 3c changed leader from 3c to 1a at term 8"}
                """);

        CommandRun run = tune("--from-logs", log.toString(), "--check", "heartbeat=100ms,election-timeout=1s");

        assertThat(run.exit()).isEqualTo(ExitCode.INVALID.number());
        assertThat(run.out())
                .contains(
                        "1 election in the logs; 1 followed an fsync above 1 s on n1.",
                        "INVALID  A leader pause of 2.4 s can cause");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--seed=1 | 2 | UNKNOWN  No setting can be approved",
                "--json | 2 | \"verdict\":\"unknown\"",
                "--check=session-timeout=20s | 2 | term 8 (",
                "--check=heartbeat=500ms,election-timeout=5s | 2 | 1 election that no logged pause explains",
                "--check=heartbeat=100ms,election-timeout=1s | 2 | too few for a weekly rate"
            })
    void approvesNothingWhileAnElectionIsUnexplained(String option, int exit, String text, @TempDir Path directory)
            throws IOException {
        Path log = Files.writeString(directory.resolve("n1.log"), """
                2026-02-03 07:00:00.000000 W | wal: sync duration of 1.2s, expected less than 1s
                2026-02-03 07:30:00.000000 W | wal: sync duration of 9
                raft2026/02/03 08:12:03 INFO: raft.node: 3c changed leader from 3c to 1a at term 8
                """);

        CommandRun run = CommandRun.of("tune", "--from-logs", log.toString(), "--runs", directory.toString(), option);

        assertThat(run.exit()).isEqualTo(exit);
        assertThat(run.out()).contains(text);
        assertThat(run.out() + run.err()).contains("Not understood: " + log + ":2");
    }

    @Test
    void suggestsNextLongestPauseWhenNoSettingToleratesLongest(@TempDir Path directory) throws IOException {
        Path log = Files.writeString(directory.resolve("n1.log"), """
                Detected pause in JVM or host machine approximately 0.620s with 0.600s GC time.
                Detected pause in JVM or host machine approximately 95.100s without any GCs.
                """);

        CommandRun run = CommandRun.of("tune", "--from-logs", log.toString(), "--runs", directory.toString());

        assertThat(run.exit()).isEqualTo(ExitCode.INVALID.number());
        assertThat(run.out())
                .contains(
                        "FIX  No timeout fixes this: fix the pauses.",
                        "shuts down after a pause of more than 60 s",
                        "--pause 620ms");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--check heartbeat=1.5ms,election-timeout=1s | heartbeat must be whole milliseconds",
                "--system ratis --binary 3.5 | --binary: ratis 3.5 is not available",
                "--env ssh | --env ssh requires --hosts",
                "--env ssh --hosts a,b,c --rtt 5ms | --rtt has no effect with --env ssh",
                "--margin 0.5x | must be a factor from 1x",
                "--fsync-spikes 2s | must be a length and a mean interval",
                "--fsync-spikes 2s/1m --format helm | must be one of flags, env, kubeadm, k3s, rke2",
                "--fsync-spikes 2s/1m --current election-timeout=200 | at least five heartbeats",
                "--zones a,a,b --rtt 1ms,9ms --nodes 5 | contradicts the 3 nodes",
                "--system ratis --from-metrics . | does not support Apache Ratis",
                "--since 7d | need --from-prometheus",
                "--from-prometheus prometheus:9090 | must look like http://",
                "--from-prometheus http://127.0.0.1:1 --since soon | must be a period",
                "--env docker | must be local or ssh",
                "--budget 0s | --budget (0s) must be longer",
                "--rtt 1,5ms | is not a duration; write it as 500ms, 1.5s or 1m30s"
            })
    void rejectsInvalidOptions(String arguments, String reason) {
        CommandRun run = CommandRun.of(("tune " + arguments).split(" "));

        assertThat(run.exit()).isEqualTo(ExitCode.USAGE.number());
        assertThat(run.err()).contains(reason);
    }

    @Test
    void keepsTheDefaultIfItToleratesTheSpikes() {
        CommandRun run =
                CommandRun.of("tune", "--rtt", "12ms", "--fsync-spikes", "300ms/10s", "--runs", runs.toString());

        assertThat(run.exit()).isZero();
        assertThat(run.out())
                .startsWith("KEEP  Keep the default, 100 ms/1 s (assumed).")
                .contains("This advice is simulated")
                .doesNotContain("--election-timeout");
    }

    @Test
    void rejectsSessionTimeoutForRatis() {
        CommandRun run = tune("--check", "session-timeout=2s", "--system", "ratis");

        assertThat(run.exit()).isEqualTo(ExitCode.USAGE.number());
        assertThat(run.err()).contains("session-timeout needs --system etcd");
    }

    private CommandRun tune(String... arguments) {
        return CommandRun.of(Stream.concat(Stream.of("tune", "--runs=" + runs), Stream.of(arguments))
                .toArray(String[]::new));
    }
}
