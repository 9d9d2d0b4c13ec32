package io.schism.tune.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import io.schism.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import shaded.schism.tools.jackson.databind.JsonNode;

/** Tests the first answer of {@code schism tune}, and which doubts block the second. */
class HealthTest {
    private static final String INPUTS = "src/test/resources/tuning/inputs/";

    @TempDir
    Path directory;

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', textBlock = """
            logs | shared-storage | 0 | UNHEALTHY & none can take over: cp1 (8 times), cp2 (8 times), cp3 (8 times) & CHANGE & fix the shared disk & 91 s per day as now | faster than waiting & cannot show & Slow disk
            logs | follower-without-pre-vote | 2 | UNHEALTHY & deposed a working leader: cp3 (3 times). Enable pre-vote & cp1.log:12 | Include the logs & To collect
            logs | terms-climb-on-an-isolated-member.log | 2 | UNHEALTHY & cp3 campaigned in vain (4 times) & No pre-vote | info level & No setting can be approved: the logs do not
            logs | six-leader-pauses | 0 | UNHEALTHY  2 problems & cp1 (2 times), cp2 (2 times; 1 unlogged, perhaps isolated), cp3 (unlogged | A leader was paused
            logs | entrypoint-banner | 0 | HEALTHY & KEEP | Not understood
            logs | cluster-info-dump.log | 0 | HEALTHY & KEEP | Not understood
            logs | one-stall-in-a-month | 0 | HEALTHY & (Tolerable) Slow disk, with fsyncs above 1 s: cp1. & KEEP | FIX
            logs | long-timeout-hides-a-slow-disk | 0 | UNHEALTHY & fsyncs above 1 s: cp1 (10 times). & KEEP & nonetheless. Slow disk | Tolerable
            logs | leader-was-removed | 0 | HEALTHY & removed from the cluster: cp1. & followed the removal of the leader & KEEP | unexplained
            logs | every-write-is-refused | 0 | UNHEALTHY & exceeds its quota, so every write fails & nonetheless | No problem
            logs | nightly-maintenance | 0 | UNHEALTHY & Defragmentation & for up to 41 s | Tolerable & Slow requests
            logs | peer-is-rejected | 2 | UNHEALTHY & certificates are rejected: cp3 ( & certificate has expired | packet loss
            logs | four-pasted-lines.log | 2 | UNHEALTHY & b2b2b2b2b2b2b2b2, c3c3c3c3c3c3c3c3, d4d4d4d4d4d4d4d4 & TLS handshake timeout | No cause
            logs | journal-without-a-start | 0 | UNHEALTHY & KEEP & 500 ms/5 s (the default of k3s | CHANGE
            logs | setting-of-ozone | 0 | UNHEALTHY & KEEP & min 5 s/max 5.2 s (from src | was assumed
            logs | ratis-hour-of-campaigns | 2 | UNHEALTHY & om1 lost its majority & om2 campaigned in vain for 60 min | No cause
            logs | ratis-follower-times-out | 0 | UNHEALTHY & heard nothing from its leader: om2 (5 times; for up to 7 s) | in vain
            logs | managers-and-datanodes | 2 | group-0A0B0C0D0E0F of om1, om2, om3 & group-1A1B1C1D1E1F of dn1, dn2, dn3 & --group | same setting & UNHEALTHY
            logs | support-bundle | 0 | HEALTHY & KEEP & Skipped & cp3-previous.log | Not understood
            logs | crash-loop.log | 0 | UNHEALTHY & no logged shutdown: cp1 (6 times) | Tolerable
            metrics | wal-fsync-p99-of-227ms | 0 | UNHEALTHY & 10 ms of etcd & cp1 (above 128 ms, about 227 ms) & KEEP & nonetheless. Slow disk | 25 ms of etcd
            metrics | one-member-counts-the-changes | 2 | UNHEALTHY & cp3 (280 leader changes, against 0 on the others) | Slow disk
            metrics | one-member-restarted | 2 | UNHEALTHY & Leader changes: seen by | Lost contact
            metrics | two-clusters-in-one-job | 64 | schism & 2 clusters & [events-0, events-1, events-2] & [main-0, main-1, main-2] | FIX
            """)
    void answers(String source, String input, int exit, String phrases, String absent) {
        CommandRun run = tune("--from-" + source, INPUTS + input);

        assertThat(run.out() + run.err())
                .startsWith(phrases.split(" & ", -1)[0])
                .contains(phrases.split(" & "))
                .doesNotContain(absent.split(" & "));
        assertThat(run.exit()).isEqualTo(exit);
        // The flags and the costs of a change may follow the first screen.
        assertThat(run.out().lines().takeWhile(line -> !line.startsWith("What it costs")))
                .hasSizeLessThanOrEqualTo(40);
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', textBlock = """
            logs | wrong-member-is-blamed | 0 | UNHEALTHY & above 1 s: cp2 (8 times). & briefly isolated: cp1. | pauses of cp2
            logs | rotated-ratis-logs | 2 | UNHEALTHY & --current | FIX
            logs | journal-of-an-earlier-year.log | 2 | UNHEALTHY & in 50 min & Slow disk | Tolerable
            """)
    @Tag("slow")
    void answersAfterLongSimulations(String source, String input, int exit, String phrases, String absent) {
        answers(source, input, exit, phrases, absent);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            prober found high clock drift {"remote-peer-id": "b2", "clock-drift": "4s"} | clock-skew
            the clock difference against peer b2 is too high [4s > 1s] | clock-skew
            peer became inactive (message send to peer failed) {"peer-id": "b2"} | flapping-link
            peer b2 became inactive (message send to peer failed) | flapping-link
            a1 became pre-candidate at term 7 | no-quorum
            {"heartbeat-interval":"100ms","pre-vote":false} | no-pre-vote
            finished scheduled compaction | ''
            """)
    void namesTheCauseFromThreeLines(String line, String problem) throws IOException {
        Path log = log("n1", "10:00 " + line, "11:00 " + line, "12:00 " + line);

        JsonNode health = Json.plainMapper()
                .readTree(tune("--from-logs", log.toString(), "--json", "--nodes=1")
                        .out())
                .path("health");

        assertThat(health.path("status").asString()).isEqualTo(problem.isEmpty() ? "unknown" : "unhealthy");
        assertThat(String.join(" ", health.findValuesAsString("id"))).isEqualTo(problem);
        assertThat(health.findValues("evidence"))
                .allMatch(lines -> lines.path(0).asString().startsWith(log + ":3: "));
    }

    /** Repeats a message three times in two minutes, in each format of etcd and in the journal of k3s. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            slow-requests | apply request took too long | "took":"412ms","expected-duration":"100ms" | request "put" with result "size:6" took too long (412ms) to execute
            pauses | leader failed to send out heartbeat on time | "heartbeat-interval":"100ms","expected-duration":"200ms","exceeded-duration":"310ms" | failed to send out heartbeat on time (exceeded the 100ms timeout for 310ms, to b2)
            flapping-link | lost TCP streaming connection with remote peer | "local-member-id":"a1","remote-peer-id":"b2","error":"EOF" | lost the TCP streaming connection with peer b2 (stream Message reader)
            flapping-link | dropped internal Raft message since sending buffer is full (overloaded network) | "message-type":"MsgHeartbeat","remote-peer-id":"b2" | dropped internal raft message to b2 since stream Message's sending buffer is full (bad/overloaded network)
            flapping-link | prober detected unhealthy status | "remote-peer-id":"b2","rtt":"0s" | health check for peer b2 could not connect: dial tcp 192.0.2.2:2380: i/o timeout
            clock-skew | prober found high clock drift | "remote-peer-id":"b2","clock-drift":"4s" | the clock difference against peer b2 is too high [4s > 1s]
            membership-change | added member | "local-member-id":"a1","added-peer-id":"d4" | added member d4 [https://192.0.2.4:2380] to cluster f1
            membership-change | removed member | "local-member-id":"a1","removed-remote-peer-id":"d4" | removed member d4 from cluster f1
            """)
    void namesTheCauseInEveryFormat(String problem, String message, String fields, String capnslog) throws IOException {
        String zap = "{\"level\":\"warn\",\"ts\":\"2026-02-03T08:0%1$d:00.000Z\",\"msg\":\"" + message + "\"," + fields
                + "}";
        List<String> formats = List.of(
                zap,
                "2026-02-03 08:0%1$d:00.000000 W | etcdserver: " + capnslog,
                "2026-02-03T08:0%1$d:00.000Z\twarn\tetcdserver/util.go:1\t" + message + "\t{"
                        + fields.replace("\":", "\": ") + "}",
                "[pod/etcd-cp1/etcd] " + zap,
                "Feb 03 08:0%1$d:00 cp1 k3s[7]: " + zap);

        for (String format : formats) {
            assertThat(problems(format.formatted(1), format.formatted(2), format.formatted(3)))
                    .as(format)
                    .containsExactly(problem);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"level\":\"fatal\",\"ts\":\"2026-02-03T08:00:00.000Z\",\"msg\":\"discovery failed\"}",
                "2026-02-03 08:00:00.000000 C | etcdmain: member a1 has already been bootstrapped",
                "Feb 03 08:00:00 cp1 systemd[1]: etcd.service: Main process exited, code=killed, status=9/KILL"
            })
    void namesAFatalError(String line) throws IOException {
        assertThat(problems(line)).containsExactly("fatal-error");
    }

    @ParameterizedTest
    @CsvSource({"2, ''", "3, restarts"})
    void namesAMemberThatIsRestartedAgainAndAgain(int restarts, String problem) throws IOException {
        List<String> lines = new ArrayList<>();
        for (int i = 1; i <= restarts; i++) {
            lines.add("2026-02-03 08:" + i + "0:00 received terminated signal, shutting down...");
            lines.add("2026-02-03 08:" + i + "0:05 restarting member a1 in cluster f1 at commit index 9");
        }

        assertThat(String.join(" ", problems(lines.toArray(String[]::new)))).isEqualTo(problem);
    }

    @Test
    void aLaterCrashDoesNotHideAPartition() throws IOException {
        assertThat(problems(
                        "2026-02-03 08:00:00 a1 became leader at term 2",
                        "2026-02-03 08:10:00 a1 stepped down to follower since quorum is not active",
                        "2026-02-03 08:10:30 restarting member a1 in cluster f1 at commit index 9"))
                .containsExactly("crash", "flapping-link");
    }

    @Test
    void namesAMembershipChangeThatCostTheQuorum() throws IOException {
        assertThat(problems(
                        "2026-02-03 08:00:00 added member d4 [https://192.0.2.4:2380] to cluster f1",
                        "2026-02-03 08:00:02 a1 stepped down to follower since quorum is not active"))
                .containsExactly("unsafe-change");
    }

    @Test
    void ignoresTheOwnLinesOfKubernetes() throws IOException {
        Path log = Files.writeString(
                directory.resolve("k3s.log"), Files.readString(Path.of(INPUTS, "cluster-info-dump.log")) + """
                I1220 10:00:00.000000       7 request.go:700] Waiting took 1.1s
                time="2026-12-20T10:00:00Z" level=info msg="Snapshot took 2s"
                """);

        assertThat(tune("--from-logs", log.toString()).out()).contains("\n\nKEEP");
    }

    @Test
    void forecastsTheWholeLengthOfStallsThatCoincide() throws IOException {
        JsonNode options = options("--from-logs", INPUTS + "shared-storage");

        // Eight stalls of 22.8 s in all, in a quarter of a day.
        assertThat(options).isNotEmpty().allSatisfy(option -> {
            assertThat(option.at("/unavailableSeconds/mean").asDouble()).isBetween(91.0, 92.0);
            assertThat(option.path("ifCoinciding").isObject()).isFalse();
        });
    }

    @Test
    void givesBothBoundsFromMetrics() throws IOException {
        String metrics = INPUTS + "one-range-query-per-day";
        JsonNode current = options("--from-metrics", metrics).get(0);

        assertThat(current.at("/ifCoinciding/unavailableSeconds/mean").asDouble())
                .isGreaterThan(1.2 * current.at("/unavailableSeconds/mean").asDouble());
        assertThat(tune("--from-metrics", metrics, "--current=100ms/1s").out())
                .contains("(independent) or", "(coinciding)");
    }

    @ParameterizedTest
    @CsvSource({"01, CHANGE", "50, UNKNOWN  No setting can be approved: the simulation disagrees with the logs"})
    void advisesOnlyIfTheReplayAgreesWithTheOutage(String second, String advice) throws IOException {
        Path log = log(
                "n1",
                "00:00 raft.node: a1 elected leader a1 at term 2",
                "20:00 raft.node: a1 lost leader a1 at term 3",
                "20:" + second + " sync duration of 3s, expected less than 1s",
                "20:" + second + " raft.node: a1 elected leader b2 at term 3");

        assertThat(tune("--from-logs", log.toString(), "--current=100ms/1s").out())
                .contains("\n\n" + advice);
    }

    @Test
    void doesNotBlameAFollowerForTheTermOfANewLeader() throws IOException {
        Path log = log(
                "n1",
                "00:00 a1 became leader at term 7",
                "20:00 a1 [term: 7] received a MsgAppResp message with higher term from c3 [term: 8]",
                "20:00 raft.node: a1 changed leader from a1 to b2 at term 8");

        assertThat(tune("--from-logs", log.toString()).out())
                .startsWith("UNKNOWN")
                .doesNotContain("working leader");
    }

    @Test
    void reportsASlowBackendCommit() throws IOException {
        String page = Files.readString(Path.of(INPUTS, "one-member-counts-the-changes/cp1.prom"));
        Path slow = Files.writeString(
                directory.resolve("cp1.prom"), page.replaceAll("(commit.*le=\"0\\.0\\d+\"\\}) \\d+", "$1 0"));

        assertThat(tune("--from-metrics", slow.toString()).out()).contains("backend commit p99 above");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            18 | 0\\.0\\d+   | UNKNOWN   | in 1 of 19). That may be chance
            16 | 0\\.0\\d+   | UNHEALTHY | Use a faster disk
            18 | \\d\\.\\d+  | UNHEALTHY | in 1 of 19). Use a faster disk
            """)
    void blamesADiskForThreeSlowCommitsOrOneLongStall(int fast, String buckets, String status, String phrase)
            throws IOException {
        String page = Files.readString(Path.of(INPUTS, "one-member-counts-the-changes/cp1.prom"));
        Path brief = Files.writeString(
                directory.resolve("cp1.prom"),
                page.replaceAll("(commit.*le=\"" + buckets + "\"\\}) 3024000", "$1 " + fast)
                        .replace(" 3024000", " 19")
                        .replace("1798365600", "1797760832"));

        assertThat(tune("--from-metrics", brief.toString()).out())
                .startsWith(status)
                .contains(phrase);
    }

    @Test
    void namesAnUnreadLineThatMayMatter() throws IOException {
        Path log = Files.writeString(
                directory.resolve("cp1.log"),
                Files.readString(Path.of(INPUTS, "cluster-info-dump.log")) + "der b2 at term 8\n");

        assertThat(tune("--from-logs", log.toString()).out()).contains("\n\nUNKNOWN", log + ":10");
    }

    @ParameterizedTest
    @CsvSource({"f1, 2", "f2, 64"})
    void rejectsLogsOfSeveralClusters(String cluster, int exit) throws IOException {
        Path first = log("n1", "00:00 starting member a1 in cluster f1");
        Path second = log("n2", "00:00 starting member b2 in cluster " + cluster);

        assertThat(tune("--from-logs=" + first, "--from-logs=" + second).exit()).isEqualTo(exit);
    }

    /** Adds one line to a month of quiet logs. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            info  | "msg":"a new message"                                                    | HEALTHY   | No problem
            warn  | "msg":"a new message","error":"gasket 7 leaks"                           | UNKNOWN   | gasket 7 leaks" on cp1 (1 time)
            error | "msg":"a new message"                                                    | UNKNOWN   | Errors that no rule explains
            warn  | "msg":"a new message","error":"write db: no space left on device"        | UNHEALTHY | The disk is full
            warn  | "msg":"failed to revoke lease"                                           | UNKNOWN   | failed to revoke lease
            warn  | "msg":"simple token is not cryptographically signed"                     | HEALTHY   | No problem
            warn  | "msg":"apply request took too long","took":"1s","request":"key:x509: a"  | HEALTHY   | (Tolerable) Slow requests
            warn  | "msg":"apply request took too long","took":"30s"                         | UNHEALTHY | for up to 30 s
            warn  | "msg":"slow fdatasync","took":"30s"                                      | UNHEALTHY | for up to 30 s
            """)
    void isHealthyOnlyIfEveryWarningIsExplainedAndBrief(String level, String fields, String status, String phrase)
            throws IOException {
        Path log = Files.write(
                directory.resolve("cp1.log"),
                List.of(
                        "2026-02-01 08:00:00 finished scheduled compaction",
                        "{\"level\":\"" + level + "\",\"ts\":\"2026-02-09T08:00:00Z\"," + fields + "}",
                        "2026-03-01 08:00:00 finished scheduled compaction"));

        assertThat(tune("--from-logs=" + log, "--nodes=1").out())
                .startsWith(status)
                .contains(phrase);
    }

    private List<String> problems(String... lines) throws IOException {
        Path log = Files.write(directory.resolve("cp1.log"), List.of(lines));
        return Json.plainMapper()
                .readTree(tune("--from-logs", log.toString(), "--json", "--nodes=1")
                        .out())
                .path("health")
                .findValuesAsString("id");
    }

    private JsonNode options(String source, String path) throws IOException {
        return Json.plainMapper().readTree(tune(source, path, "--json").out()).path("options");
    }

    /** Writes the log of a member from lines that begin with the minute and the second. */
    private Path log(String member, String... lines) throws IOException {
        List<String> dated = new ArrayList<>();
        for (String line : lines) {
            dated.add("2026-02-03 08:" + line);
        }
        return Files.write(directory.resolve(member + ".log"), dated);
    }

    private CommandRun tune(String... arguments) {
        return CommandRun.of(Stream.concat(Stream.of("tune", "--runs=" + directory), Stream.of(arguments))
                .toArray(String[]::new));
    }
}
