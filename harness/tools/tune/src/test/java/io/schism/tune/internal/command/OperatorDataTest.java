package io.schism.tune.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code schism tune} on logs and metrics in the shapes in which operators have them. */
class OperatorDataTest {
    private static final String INPUTS = "src/test/resources/tuning/inputs/";
    private static final String SLOW = "--current=heartbeat=500ms,election-timeout=5s";

    @TempDir
    Path directory;

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            --from-logs @journal-starts-with-systemd.log --current 100ms/1s | 0 | in 60 min & Change to 300 ms/6 s
            --from-logs @leader-steps-down --current 100ms/1s | 2 | only 1 stall that can cause an election, too few for a weekly rate
            --from-logs @leader-steps-down --current 100ms/1s --pause 1300ms | 0 | CHANGE
            --from-logs @crash-loop.log | 0 | KEEP & no logged shutdown: cp1 (6 times)
            --from-logs @logged-heartbeat-is-500ms.log | 0 | KEEP  Keep the current setting, 500 ms/5 s
            --from-logs @logged-heartbeat-is-500ms.log --current election-timeout=9000 | 2 | a member last logged
            --from-logs @single-member-log.log | 1 | FIX  A single member & fix the disk
            --from-logs @crash-loop.log --nodes 1 | 0 | KEEP  A single member & unhealthy nonetheless
            --from-logs @grafana-csv-export.csv --nodes 1 | 1 | FIX  A single member
            --from-logs @eight-seconds-of-log.log | 2 | covers only 8 s & journalctl -u etcd
            --from-logs @same-leader-same-term.log | 0 | 0 elections in 60 min
            --from-logs @follower-stall-is-no-election.log | 0 | KEEP & 0 elections in 30 days
            --from-metrics @one-member-restarted | 2 | 214 leader changes and 0 WAL fsyncs above 1 s in 30 days
            --from-logs @quiet.log --from-metrics @churn.prom | 2 | 214 leader changes on churn, but
            --from-metrics @metrics-refute-the-default | 2 | refutes the assumed setting & --current
            --from-metrics @metrics-refute-the-default SLOW | 0 | KEEP
            --from-metrics @late-heartbeats-in-metrics.prom SLOW | 0 | KEEP & heartbeat_send_failures & --from-logs
            --from-metrics @peer-rtt-in-one-datacenter.prom | 0 | round trip 566
            --from-logs @six-leader-pauses --minimize elections | 0 | CHANGE & 1 election that no logged pause explains & 0 (0 to 4)
            --from-logs @managers-and-datanodes --group 77 | 64 | is not in the logs
            --pause 1500ms --no-confirm --deployment openshift | 0 | Use 500 ms/2.5 s & "Slower"
            --pause 1s --no-confirm --deployment openshift --try 200ms/2s | 64 | cannot be configured in openshift
            --pause 2s --no-confirm --current @manifest-with-defaults.yaml | 0 | sets no timeout & 100 ms/1 s tolerates
            """)
    void advises(String arguments, int exit, String phrases) {
        CommandRun run =
                tune(arguments.replace("@", INPUTS).replace("SLOW", SLOW).split(" "));

        assertThat(run.out() + run.err()).contains(phrases.split(" & "));
        assertThat(run.exit()).isEqualTo(exit);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            --from-logs @journal-starts-with-systemd.log --current 100ms/1s --minimize elections | 0 | CHANGE  Change to 300 ms/6 s
            --from-logs @loki-response.json --current 100ms/1s | 0 | 4 stalls logged & 1 election in 60 min & Change to 400 ms/8 s
            --from-logs @grafana-csv-export.csv --current 100ms/1s | 0 | 3 stalls logged, the longest first: 3.3 s
            --from-logs @members-merged-by-kubectl.log --current 100ms/1s | 0 | 3 on etcd-cp1, 3 on etcd-cp2, 3 on etcd-cp3 & elections from 216 to 0 per day
            --from-logs @newest-line-first.log --current 100ms/1s | 0 | 1 election in 60 min & 4 stalls logged & elections from 55 to 0 per day
            --from-metrics @one-range-query-per-day --current 100ms/1s | 0 | 19 leader changes and 60 WAL fsyncs above 1 s in 48 h
            --from-metrics @federated-metrics.prom --current 100ms/1s | 0 | fix the disk of cp3:2381 & Cluster: 3 members,
            --from-metrics @fsyncs-beyond-the-last-bucket.prom | 1 | FIX & the longest is above 8.19 s
            --from-logs @setting-of-ozone/logs --current @setting-of-ozone/ozone-site.xml | 0 | KEEP & min 5 s/max 5.2 s
            --from-logs @six-leader-pauses --minimize elections --try 200ms/2s,300ms/3s | 0 | Change to 300 ms/3 s & 200 ms/2 s
            --from-logs @six-leader-pauses --minimize elections --pause 2300ms | 0 | CHANGE & the longest is 2.3 s
            --from-logs @managers-and-datanodes --group 1E1F | 0 | KEEP & min 5 s/max 5.2 s (as logged)
            --from-logs @loki-response.json --current @manifest-with-defaults.yaml | 0 | CHANGE & (the default of etcd)
            --pause 1s --no-confirm --system ratis --deployment ozone-om --current 500ms/700ms | 0 | CHANGE & <name>ozone.om.ratis.minimum.timeout
            """)
    @Tag("slow")
    void advisesAfterLongSimulations(String arguments, int exit, String phrases) {
        advises(arguments, exit, phrases);
    }

    @ParameterizedTest
    @CsvSource({"1, UNKNOWN  Some fsyncs exceed the last bucket", "10, KEEP"})
    void keepsNoTimeoutForFsyncsOfUnknownLengthUnlessTheLimitAllowsAnElectionForEach(int limit, String decision)
            throws IOException {
        String page = Files.readString(Path.of(INPUTS, "fsyncs-beyond-the-last-bucket.prom"));
        Path metrics = Files.writeString(directory.resolve("n1.prom"), page.replace("seen_total 4", "seen_total 1"));

        CommandRun run =
                tune("--from-metrics=" + metrics, "--current=2s/30s", "--pause=500ms", "--max-elections=" + limit);

        assertThat(run.out()).contains("\n\n" + decision);
    }

    @ParameterizedTest
    @CsvSource({"0, CHANGE  Change to 120 ms/1.2 s", "4000, KEEP"})
    void shortensOnlyIfNoMemberSentLateHeartbeats(String late, String decision) throws IOException {
        String page = Files.readString(Path.of(INPUTS, "late-heartbeats-in-metrics.prom"));
        for (String id : List.of("a1", "b2", "c3")) {
            Files.writeString(
                    directory.resolve(id),
                    page.replace("a1", id).replace(" 4000", " " + (id.equals("b2") ? late : "0")));
        }

        assertThat(tune("--from-metrics", directory.toString(), SLOW).out()).contains("\n\n" + decision);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a1 became leader at term 2 | a1 became follower at term 9 | do not account for 7 terms
            a1 became leader at term 2 | b2 became leader at term 2 | do not account for 1 term
            a1 became leader at term 2 | {"heartbeat-interval":"100ms","pre-vote":false} | without pre-vote
            apply request took too long | apply request took too long | logs at the info level
            """)
    void approvesNothingWithoutPositiveEvidence(String first, String last, String reason) throws IOException {
        Files.write(
                directory.resolve("n1.log"), List.of("2026-02-03 08:00:00 " + first, "2026-02-04 08:00:00 " + last));

        assertThat(tune("--from-logs", directory.toString()).out())
                .contains("\n\nUNKNOWN")
                .contains(reason);
    }

    @ParameterizedTest
    @CsvSource({"500ms, false", "1s, true"})
    void warnsIfTheOldAndTheNewSettingDoNotMix(String heartbeat, boolean warns) {
        String out = tune("--pause=500ms", "--no-confirm", "--current=election-timeout=5s,heartbeat=" + heartbeat)
                .out();

        assertThat(out).startsWith("CHANGE");
        assertThat(out.contains("intermediate setting")).isEqualTo(warns);
    }

    @ParameterizedTest
    @CsvSource({"2s, 8 s can end after 3 s", "1s, 8 s can end after 2 s"})
    void warnsThatTheRolloutCanShortenLeases(String current, String warning) {
        String out = tune("--pause=2s", "--no-confirm", "--current=heartbeat=100ms,election-timeout=" + current)
                .out();

        assertThat(out)
                .startsWith("CHANGE")
                .contains("a lease that was granted for " + warning, "First make all clients");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cp1 etcd {"level":"info","msg":"finished scheduled compaction"}
            kube-system cp1 etcd {"level":"info","msg":"finished scheduled compaction"}
            {"host":{"name":"cp1"},"message":"finished scheduled compaction"}
            """)
    void tellsMergedMembersApart(String line) throws IOException {
        assertThat(tuneLog(line, line.replace("cp1", "cp2"))).contains("Log of cp1:", "Log of cp2:");
    }

    @ParameterizedTest
    @CsvSource({"disks.log, KEEP", "n2.log, UNKNOWN"})
    void skipsOnlyItsOwnFilesInARunDirectory(String name, String decision) throws IOException {
        Path nodes = Files.createDirectory(directory.resolve("nodes"));
        Files.copy(Path.of(INPUTS, "same-leader-same-term.log"), nodes.resolve("n1.log"));
        Files.writeString(nodes.resolve(name), "fuse: a request took 2 s");

        assertThat(tune("--from-logs", nodes.toString()).out()).contains("\n\n" + decision);
    }

    @ParameterizedTest
    @CsvSource({"2026-06-01, KEEP", "2026-12-20, the last day has 2"})
    void oldLogsDoNotDiluteNewStalls(String firstStall, String advice) throws IOException {
        assertThat(tuneLog(
                        "2026-02-03 08:00:00 finished scheduled compaction",
                        firstStall + " 10:10:00 sync duration of 14s, expected less than 1s",
                        "2026-12-20 10:20:00 sync duration of 13s, expected less than 1s"))
                .contains(advice);
    }

    @ParameterizedTest
    @CsvSource({"raft.node: a1 elected leader b2, KEEP", "a1 is starting a new election, ends without a leader"})
    void approvesNoLogThatEndsWithoutALeader(String last, String advice) throws IOException {
        assertThat(tuneLog(
                        "2026-02-03 08:00:00 raft.node: a1 elected leader b2 at term 2",
                        "2026-02-03 09:00:00 raft.node: a1 lost leader b2 at term 2",
                        "2026-02-03 09:02:00 " + last + " at term 2"))
                .contains(advice);
    }

    @ParameterizedTest
    @CsvSource({"1, KEEP", "0, ends without a leader"})
    void approvesNoMetricsWithoutALeader(int gauge, String advice) throws IOException {
        String page = Files.readString(Path.of(INPUTS, "peer-rtt-in-one-datacenter.prom"));
        Path file = Files.writeString(directory.resolve("n1.prom"), page + "etcd_server_has_leader " + gauge);

        assertThat(tune("--from-metrics", file.toString()).out()).contains(advice);
    }

    /** Adds the first option with a value that the output suggests, until it suggests no new one. */
    @ParameterizedTest
    @CsvSource({
        "six-leader-pauses, CHANGE",
        "loki-response.json, CHANGE",
        "rotated-ratis-logs, CHANGE",
        "managers-and-datanodes, KEEP"
    })
    @Tag("ci")
    void followingTheHintsEndsInADecision(String input, String decision) {
        Pattern hint =
                Pattern.compile("(--(?:current|pause|group|minimize|margin)) (\\d[\\w./]*[sx]|group-\\w+|elections)");
        List<String> arguments = new ArrayList<>(List.of("--from-logs", INPUTS + input));
        String out;
        List<String> next;
        do {
            CommandRun run = tune(arguments.toArray(String[]::new));
            assertThat(run.exit()).as("%s: %s", arguments, run.err()).isLessThanOrEqualTo(2);
            out = run.out();
            next = hint.matcher(out)
                    .results()
                    .filter(found -> !arguments.contains(found.group(1)))
                    .map(found -> List.of(found.group(1), found.group(2)))
                    .findFirst()
                    .orElse(List.of());
        } while (arguments.addAll(next));

        assertThat(arguments).hasSizeGreaterThan(2);
        assertThat(out).contains("\n\n" + decision);
    }

    @Test
    void aStatedPauseAccountsForUnexplainedElections() throws IOException {
        assertThat(tuneLog(
                        "2026-02-03 08:00:00 raft.node: a1 elected leader b2 at term 2",
                        "2026-02-03 09:00:00 raft.node: a1 changed leader from b2 to c3 at term 3"))
                .contains("\n\nUNKNOWN", "--pause 2s", "0 (0 to 24)");
        assertThat(tune(
                                "--from-logs=" + directory.resolve("n1.log"),
                                "--pause=2s",
                                "--current=100ms/1s",
                                "--minimize=elections")
                        .out())
                .startsWith("UNKNOWN")
                .contains("\n\nCHANGE");
    }

    @Test
    void readsTheLogsAndTheSettingInAnArchivedSupportBundle() throws IOException {
        Map<String, String> files = Map.of(
                "rke2/podlogs/kube-system-etcd-cp1",
                        Files.readString(Path.of(INPUTS, "journal-without-a-start/cp1.log")),
                "rke2/podlogs/kube-system-other", "{\"level\":\"error\",\"ts\":1,\"msg\":\"no space left on device\"}",
                "rke2/config.yaml", "etcd-arg:\n  - election-timeout=4000\n",
                "rke2/controller.yaml", "leader-election-timeout: 9s\n",
                "systemlogs/syslog.2.bz2", "BZh9");
        Path bundle = directory.resolve("bundle.zip");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(bundle))) {
            for (Map.Entry<String, String> file : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(file.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }

        assertThat(tune("--from-logs=" + bundle).out())
                .contains(
                        "from 1 member",
                        "\n\nKEEP",
                        "500 ms/4 s (from ",
                        "Skipped",
                        "kube-system-other",
                        "syslog.2.bz2")
                .doesNotContain("disk is full");
    }

    @Test
    @Tag("ci")
    void theCommandForTheNextStallKeepsTheOptions() {
        String out = tune("--fsync-spikes=60s/10m,2s/1h", "--rtt=20ms", "--nodes=5", "--deployment=kubeadm")
                .out();
        String arguments =
                out.split("next one: schism tune ", -1)[1].lines().findFirst().orElseThrow();

        assertThat(CommandRun.of(("tune " + arguments).split(" ")).out())
                .contains("USE", "5 nodes", "round trip 20 ms", "extraArgs");
    }

    @ParameterizedTest
    @CsvSource({"04, true", "10, false"})
    void callsOnlyLessThanAWeekTooShortForAWeeklyRate(String lastDay, boolean tooShort) throws IOException {
        String out = tuneLog(
                "2026-02-03 08:00:00 finished scheduled compaction",
                "2026-02-" + lastDay + " 07:55:00 finished scheduled compaction");

        assertThat(out).contains("\n\nKEEP").containsPattern("0 to [\\d.]+ per week");
        assertThat(out.contains("too short for a weekly rate")).isEqualTo(tooShort);
    }

    @Test
    void advisesOnlyWholeSecondsForCeleborn() {
        assertThat(tune("--system=ratis", "--deployment=celeborn", "--no-confirm", "--pause=200ms")
                        .out())
                .containsPattern("timeout.min=\\d+000ms")
                .containsPattern("timeout.max=\\d+000ms");
    }

    private String tuneLog(String... lines) throws IOException {
        Path log = Files.write(directory.resolve("n1.log"), List.of(lines));
        return tune("--from-logs", log.toString()).out();
    }

    private CommandRun tune(String... arguments) {
        return CommandRun.of(Stream.concat(Stream.of("tune", "--verbose", "--runs=" + directory), Stream.of(arguments))
                .toArray(String[]::new));
    }
}
