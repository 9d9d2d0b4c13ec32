package io.schism.tune.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.schism.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the first answer of {@code schism tune}, and which doubts block the second. */
class HealthTest {
    private static final String INPUTS = "src/test/resources/tuning/inputs/";

    @TempDir
    Path directory;

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', textBlock = """
            logs | shared-storage | 1 | UNHEALTHY & none can take over: cp1 (8 times), cp2 (8 times), cp3 (8 times) & FIX | faster than waiting & writes blocked
            logs | follower-without-pre-vote | 2 | UNHEALTHY & deposed a working leader: cp3 (3 times). Enable pre-vote & cp1.log:12 | Include the logs & To collect
            logs | terms-climb-on-an-isolated-member.log | 2 | UNHEALTHY & cp3 campaigned in vain (4 times) & No pre-vote | info level
            logs | entrypoint-banner | 0 | HEALTHY & KEEP | Not understood
            logs | cluster-info-dump.log | 0 | HEALTHY & KEEP | Not understood
            logs | one-stall-in-a-month | 0 | HEALTHY & (Tolerable) Slow disk, with fsyncs above 1 s: cp1. & KEEP | FIX
            logs | long-timeout-hides-a-slow-disk | 0 | UNHEALTHY & fsyncs above 1 s: cp1 (10 times). & KEEP | Tolerable
            logs | leader-was-removed | 0 | HEALTHY & removed from the cluster: cp1. & followed the removal of the leader & KEEP | unexplained
            logs | wrong-member-is-blamed | 1 | UNHEALTHY & above 1 s: cp2 (8 times). & briefly isolated: cp1. | pauses of cp2
            logs | crash-loop.log | 0 | UNHEALTHY & no logged shutdown: cp1 (6 times) | Tolerable
            metrics | wal-fsync-p99-of-227ms | 0 | UNHEALTHY & 10 ms of etcd & cp1 (227 ms) & KEEP | 25 ms of etcd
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

        JsonNode health = new ObjectMapper()
                .readTree(tune("--from-logs", log.toString(), "--json", "--nodes=1")
                        .out())
                .path("health");

        assertThat(health.path("status").asText()).isEqualTo(problem.isEmpty() ? "unknown" : "unhealthy");
        assertThat(String.join(" ", health.findValuesAsText("id"))).isEqualTo(problem);
        assertThat(health.findValues("evidence"))
                .allMatch(lines -> lines.path(0).asText().startsWith(log + ":3: "));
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
