package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.schism.api.system.timeouts.LogEvent.Stall.Kind;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.core.spi.plugin.Plugins;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.ClusterLogs.Cause;
import io.schism.tune.internal.observation.ClusterLogs.Election;
import io.schism.tune.internal.observation.ClusterLogs.Stall;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterLogsTest {
    private static final Map<String, TimeoutModel> SYSTEMS = Conditions.tunableSystems(Plugins.installed());

    @TempDir
    Path directory;

    private static final String ETCD =
            "{\"level\":\"warn\",\"msg\":\"leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow"
                    + " disk\",\"to\":\"1c78\",\"heartbeat-interval\":\"50ms\",\"expected-duration\":\"100ms\",\"exceeded-duration\":\"1.25s\"}";

    /** Covers log lines of released versions, both raw and wrapped by log collectors. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "W etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for 1m2.5s) | 62700",
                "W etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for 1.2s, to 1c78) | 1400",
                "JvmPauseMonitor-n1: Detected pause in JVM or host machine approximately 0.303s with 0.342s GC time. | 303",
                "JvmPauseMonitor-n1: Detected pause in JVM or host machine approximately 1.5s without any GCs. | 1500",
                "WARN x - Detected pause in JVM or host machine (eg GC): pause of approximately 4321ms | 4321",
                "x: Detected pause in JVM or host machine (eg GC): pause of approximately 1095000000ns. No GCs detected. | 1095",
                "2021-03-02 09:14:07,120 WARN - Detected pause in JVM or host machine approximately 0,620s with 0,6s GC | 620",
                "`2020-02-03 08:12:03.000123 W | wal: sync duration of 2.4s, expected less than 1s` | 2400",
                "Feb 03 08:12:03 a etcd[7]: sync duration of 1m1s, expected less than 1s | 61000",
                "{\"msg\":\"slow fdatasync\",\"took\":\"2.4s\",\"expected-duration\":\"1s\"} | 2400",
                "warn\twal/wal.go:805\tslow fdatasync\t{\"took\": \"2.4s\", \"expected-duration\": \"1s\"} | 2400"
            })
    void readsThePausesOfEveryKindOfLog(String line, long millis) throws IOException {
        assertThat(read(line).pauses()).containsExactly(Duration.ofMillis(millis));
    }

    /** The log spans many of the batches that are interpreted in parallel. */
    @Test
    void readsEveryLineOfALongLogInOrder() throws IOException {
        StringBuilder log = new StringBuilder();
        List<String> damaged = new ArrayList<>();
        for (int number = 1; number <= 4_000; number++) {
            log.append("2026-02-03 08:12:03.000123 I | mvcc: ").append("x ".repeat(200));
            if (number % 100 == 0) {
                log.append('\uFFFD');
                damaged.add(directory.resolve("n1.log") + ":" + number);
            }
            log.append('\n');
        }
        Path file = Files.writeString(directory.resolve("n1.log"), log);

        assertThat(ClusterLogs.read(List.of(file), SYSTEMS).get(0).unparsed()).isEqualTo(damaged);
    }

    @Test
    void passesOnTheFailureOfAParserInTheMiddleOfALongLog() throws IOException {
        TimeoutModel failing = (TimeoutModel) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {TimeoutModel.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("parseLog") && arguments[0].equals("unparsable")) {
                        throw new IllegalStateException("seeded");
                    }
                    return method.invoke(SYSTEMS.get("etcd"), arguments);
                });
        String half = (ETCD + "\n").repeat(1_000);
        Path file = Files.writeString(directory.resolve("n1.log"), half + "unparsable\n" + half);

        assertThatThrownBy(() -> ClusterLogs.read(List.of(file), Map.of("etcd", failing)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("seeded");
    }

    @Test
    void listsAnEmptyLogAsSkipped() throws IOException {
        Path log = Files.writeString(directory.resolve("n1.log"), ETCD);
        Path empty = Files.createFile(directory.resolve("n2.log"));

        ClusterLogs.OtherFiles others =
                ClusterLogs.read(List.of(log, empty), SYSTEMS).get(0).others();

        assertThat(others.skipped()).containsExactly(empty.toString());
        assertThat(others.unreadable()).isEmpty();
    }

    @Test
    void parsesEtcdFieldsInEveryEncoding() throws IOException {
        String console =
                ETCD.replace("\":\"", "\": \"").replace("{\"level\"", "2026-12-21T10:00:00Z\twarn\t{\"level\"");
        String sorted =
                "{\"exceeded-duration\":\"1.25s\",\"expected-duration\":\"100ms\",\"msg\":\"leader failed to send out heartbeat"
                        + " on time; took too long\"}";

        for (String line : List.of(ETCD, console, sorted, "{\"log\":\"" + ETCD.replace("\"", "\\\"") + "\\n\"}")) {
            assertThat(read(line).pauses()).as(line).containsExactly(Duration.ofMillis(1350));
        }
    }

    @Test
    void rejectsGzipAboveTheCompressionRatioLimit() throws IOException {
        Path log = directory.resolve("etcd.log.gz");
        try (OutputStream gzip = new GZIPOutputStream(Files.newOutputStream(log))) {
            gzip.write(new byte[5 << 20]);
        }

        assertThatThrownBy(() -> ClusterLogs.read(List.of(directory), SYSTEMS))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll(log.toString(), "limit of 500 times its size");
    }

    @Test
    void findsTheLongestPauseInGzippedFiles() throws IOException {
        // Given
        Files.writeString(directory.resolve("new.log"), ETCD.replace("1.25s", "20ms") + "\n");
        Path old = Files.createDirectory(directory.resolve("old")).resolve("etcd.log.1");
        try (OutputStream gzip = new GZIPOutputStream(Files.newOutputStream(old))) {
            gzip.write(ETCD.getBytes(StandardCharsets.UTF_8));
        }

        // When
        ClusterLogs pauses = ClusterLogs.read(List.of(directory), SYSTEMS).get(0);

        // Then

        assertThat(pauses.pauses()).containsExactly(Duration.ofMillis(1350), Duration.ofMillis(120));
    }

    /** Uses excerpts from the logs of real three-node clusters whose leader was stalled for 3 s. */
    @ParameterizedTest
    @CsvSource({"etcd-3.6-slow-fsync, 3", "etcd-3.4-slow-fsync, 3", "ratis-3.3-paused-leader, 1"})
    void attributesRealElectionsToTheirPauses(String run, int stalls) throws IOException {
        ClusterLogs logs = ClusterLogs.read(List.of(Path.of("src/test/resources/tuning", run)), SYSTEMS)
                .get(0);

        assertThat(logs.pauses().get(0)).isBetween(Duration.ofMillis(2800), Duration.ofMillis(3200));
        assertThat(logs.elections()).hasSize(stalls + 1);
        assertThat(logs.elections(Cause.START)).hasSize(1);
        assertThat(logs.elections(Cause.STALL)).hasSize(stalls);
        assertThat(logs.unparsed()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-02-03 08:12:%s.000123 W | %s",
                "raft2026/02/03 08:12:%s INFO: %s",
                "Feb  3 08:12:%s host etcd[700]: %s",
                "[pod/etcd-0/etcd] 2026-02-03T08:12:%s.000000001Z %s",
                "2026-02-03T08:12:%s.000+0100\tinfo\t%s",
                "26/02/03 08:12:%s INFO %s",
                "Feb 03 09:00:00 host k3s[7]: {\"ts\":\"2026-02-03T08:12:%s.000Z\",\"msg\":\"%s\"}",
                "{\"ts\":17701063%s.5,\"msg\":\"%s\"}"
            })
    void correlatesPausesAndElectionsInEveryTimestampFormat(String format) throws IOException {
        ClusterLogs logs = read(
                format.formatted("11", "raft.node: a1 changed leader from a1 to b2 at term 8"),
                format.formatted("13", "sync duration of 3s, expected less than 1s"),
                format.formatted("50", "raft.node: a1 changed leader from b2 to a1 at term 9"));

        assertThat(logs.elections()).extracting(Election::cause).containsExactly(Cause.STALL, Cause.UNEXPLAINED);
    }

    @Test
    void doesNotExplainAnElectionByAPauseBelowTheElectionTimeout() throws IOException {
        String pause = at("10:01", "sync duration of 1.5s, expected less than 1s");
        String election = at("10:01", "raft.node: a1 changed leader from a1 to b2 at term 8");

        assertThat(causes(pause, election)).containsExactly(Cause.STALL);
        assertThat(causes("{\"election-timeout\":\"5s\"}", pause, election)).containsExactly(Cause.UNEXPLAINED);
    }

    @Test
    void doesNotExplainAnElectionByThePauseOfOneFollower() throws IOException {
        assertThat(causes(
                        at("10:01", "sync duration of 3s, expected less than 1s"),
                        at("10:01", "raft.node: c3 changed leader from a1 to b2 at term 8")))
                .containsExactly(Cause.UNEXPLAINED);
    }

    @Test
    void attributesOnlyFirstElectionToStartup() throws IOException {
        assertThat(causes(
                        at("10:00", "newRaft a1 [peers: [], term: 7]"),
                        at("10:02", "raft.node: a1 elected leader b2 at term 8"),
                        at("10:05", "raft.node: a1 lost leader b2 at term 9"),
                        at("10:05", "raft.node: a1 elected leader a1 at term 9")))
                .containsExactly(Cause.START, Cause.UNEXPLAINED);
    }

    @Test
    void handlesTheTruncatedRaftTimestampsOfCapnslog() throws IOException {
        assertThat(causes(
                        "2026-12-26 05:02:11.310000 I | etcdserver: starting member a1 in cluster ff",
                        "raft2026/12/26 05:02:11 INFO: a1 became leader at term 2",
                        "raft2026/12/26 05:02:17 INFO: b2 became leader at term 3"))
                .containsExactly(Cause.START, Cause.UNEXPLAINED);
    }

    @Test
    void doesNotAttributeElectionToRejoiningFollower() throws IOException {
        assertThat(causes(
                        at("10:00", "raft.node: c3 elected leader b2 at term 8"),
                        at("10:05", "newRaft a1 [peers: [], term: 7]"),
                        at("10:06", "raft.node: a1 elected leader b2 at term 8"),
                        at("10:09", "raft.node: a1 changed leader from b2 to c3 at term 9")))
                .containsExactly(Cause.UNEXPLAINED, Cause.UNEXPLAINED);
    }

    @Test
    void attributesOneElectionToEachLeadershipTransfer() throws IOException {
        assertThat(causes(
                        at("10:00", "a1 [term 7] starts to transfer leadership to b2"),
                        at("10:00", "raft.node: a1 elected leader b2 at term 8"),
                        at("10:04", "raft.node: a1 elected leader a1 at term 9"),
                        at("20:00", "a1 [term 9] starts to transfer leadership to b2"),
                        at("30:00", "raft.node: a1 elected leader b2 at term 10")))
                .containsExactly(Cause.TRANSFER, Cause.UNEXPLAINED, Cause.UNEXPLAINED);
    }

    @Test
    void countsElectionsPerRatisGroup() throws IOException {
        Path log = Files.write(
                directory.resolve("all.log"),
                List.of(
                        at("10:00", "n1@group-0A: start transferring leadership to n2"),
                        at("10:01", "n1@group-0B: change Leader from n1 to null at term 5 for updateCurrentTerm"),
                        at("10:01", "n1@group-0B: change Leader from null to n2 at term 5 for appendEntries"),
                        at("10:02", "n1@group-0A: change Leader from null to n2 at term 5 for appendEntries"),
                        at("10:02", "n2@group-0A: change Leader from null to n2 at term 5 for becomeLeader")));

        assertThat(ClusterLogs.read(List.of(log), SYSTEMS))
                .extracting(
                        ClusterLogs::group,
                        group -> group.elections().stream().map(Election::cause).toList())
                .containsExactly(
                        tuple("group-0A", List.of(Cause.TRANSFER)), tuple("group-0B", List.of(Cause.UNEXPLAINED)));
    }

    @Test
    void countsAStallOnceAndNamesItsNodeAndCause() throws IOException {
        ClusterLogs logs = read(
                at(
                        "00:00",
                        "starting an etcd server {\"name\":\"cp-2\",\"heartbeat-interval\":\"50ms\",\"election-timeout\":\"1s\"}"),
                at("00:01", "raft.node: a1 elected leader a1 at term 7"),
                at("10:01", "raft.node: a1 changed leader from a1 to b2 at term 8"),
                at("10:01", "sync duration of 1.3s, expected less than 1s"),
                at("10:01", ETCD),
                at("10:01", ETCD),
                at("30:00", ETCD));

        Tuple fsync = tuple("cp-2", Duration.ofMillis(1300), Kind.FSYNC);
        assertThat(logs.stalls())
                .extracting(Stall::node, Stall::length, Stall::kind)
                .containsExactly(tuple("cp-2", Duration.ofMillis(1350), Kind.LATE_HEARTBEAT), fsync);
        assertThat(logs.elections().get(1).stall()).contains(logs.stalls().get(1));
        assertThat(logs.span()).isEqualTo(Duration.ofMinutes(30));
        assertThat(logs.members().get(0).setting().map(ClusterLogs.Setting::timeouts))
                .contains(new Timeouts(Duration.ofMillis(50), Duration.ofSeconds(1)));
    }

    @Test
    void listsTheLinesThatItCannotParse() throws IOException {
        ClusterLogs logs = read(
                at("10:00", "an unrelated line"),
                "{\"msg\":\"slow fdatasync\",\"took\":\"1m",
                "sync duration of 1.2.3s, expected less than 1s",
                "raft.node: a1 elected leader b2 at te");

        Path file = directory.resolve("n1.log");
        assertThat(logs.unparsed()).containsExactly(file + ":2", file + ":3", file + ":4");
        assertThat(logs.pauses()).isEmpty();
    }

    @Test
    void followsLinksAndReadsEachFileOnce() throws IOException {
        Path run = Files.createDirectory(directory.resolve("run"));
        Files.writeString(run.resolve("n1.log"), ETCD);
        Path latest = Files.createSymbolicLink(directory.resolve("latest"), run);
        Files.createSymbolicLink(run.resolve("loop"), run);
        Files.createSymbolicLink(run.resolve("dangling"), run.resolve("missing"));

        assertThat(ClusterLogs.read(List.of(latest), SYSTEMS).get(0).pauses()).hasSize(1);
        assertThat(ClusterLogs.read(List.of(directory), SYSTEMS).get(0).pauses())
                .hasSize(1);
    }

    @Test
    void readsAPipe() throws IOException, InterruptedException {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        Process writer = new ProcessBuilder("sh", "-c", "echo \"$1\" >\"$0\"", pipe.toString(), ETCD).start();
        try {
            assertThat(ClusterLogs.read(List.of(pipe), SYSTEMS).get(0).pauses())
                    .containsExactly(Duration.ofMillis(1350));
        } finally {
            writer.destroyForcibly();
        }
    }

    @Test
    void rejectsUnsupportedCompression() throws IOException {
        Path log = Files.write(
                directory.resolve("etcd.log.2.xz"),
                HexFormat.of().parseHex("fd377a585a000004e6d6b4460200210116000000742fe5a3010001610a00000055"));

        assertThatThrownBy(() -> ClusterLogs.read(List.of(directory), SYSTEMS))
                .hasMessageContainingAll("etcd.log.2.xz", "is not UTF-8 text; decompress it");
    }

    @Test
    void namesARotatedLogThatIsNotText() throws IOException {
        Path log = Files.writeString(directory.resolve("n1.log"), ETCD);
        Path rotated = Files.writeString(directory.resolve("n1.log.1"), ETCD, StandardCharsets.UTF_16LE);

        ClusterLogs.OtherFiles others =
                ClusterLogs.read(List.of(log, rotated), SYSTEMS).get(0).others();

        assertThat(others.unreadable()).containsExactly(rotated.toString());
        assertThat(others.failures()).singleElement().asString().endsWith("save it as UTF-8");
    }

    @Test
    void continuesASyslogIntoTheNextYear() throws IOException {
        String stall = " cp1 etcd[7]: sync duration of 3s, expected less than 1s";

        assertThat(read("Dec 31 23:30:00" + stall, "Jan  1 00:30:00" + stall).span())
                .isEqualTo(Duration.ofHours(1));
    }

    @Test
    void doesNotMistakeClockSkewForAnUnloggedPause() throws IOException {
        String follower = at("10:00", "raft.node: b2 elected leader a1 at term 2");
        String successor = at("20:00", "b2 became leader at term 3");
        String deposed = at("20:05", "raft.node: a1 changed leader from a1 to b2 at term 3");

        assertThat(causes(follower, at("10:00", "a1 became leader at term 2"), successor, deposed))
                .containsExactly(Cause.START, Cause.STALL);
        assertThat(causes(follower, at("10:05", "a1 became leader at term 2"), successor, deposed))
                .containsExactly(Cause.START, Cause.UNEXPLAINED);
    }

    @Test
    void recognizesTheCrashOfALeaderThatNeverReturns() throws IOException {
        assertThat(causes(
                        at("10:00", "raft.node: b2 elected leader a1 at term 2"),
                        at("20:00", "failed to read a1 on stream Message (unexpected EOF)"),
                        at("20:01", "b2 became leader at term 3")))
                .containsExactly(Cause.START, Cause.CRASH);
    }

    @Test
    void understandsTheContinuationOfARatisPause() throws IOException {
        ClusterLogs logs = read(
                at("10:00", "Detected pause in JVM or host machine approximately 0.8s with 0.788s GC time."),
                "GC pool 'Copy' had collection(s): count=1 time=788ms");

        assertThat(logs.unparsed()).isEmpty();
    }

    private static String at(String minuteAndSecond, String message) {
        return "2026-02-03 08:" + minuteAndSecond + ".000 " + message;
    }

    private List<Cause> causes(String... lines) throws IOException {
        return read(lines).elections().stream().map(Election::cause).toList();
    }

    private ClusterLogs read(String... lines) throws IOException {
        return ClusterLogs.read(List.of(Files.write(directory.resolve("n1.log"), List.of(lines))), SYSTEMS)
                .get(0);
    }
}
