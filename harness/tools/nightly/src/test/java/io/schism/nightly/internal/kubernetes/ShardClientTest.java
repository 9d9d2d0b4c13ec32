package io.schism.nightly.internal.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.json.Json;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.budget.CampaignShard;
import io.schism.nightly.internal.execute.InMemory;
import io.schism.nightly.internal.plan.Plans;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.shard.RemoteShards;
import io.schism.nightly.internal.shard.ShardFiles;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.Purpose;
import io.schism.nightly.internal.store.Purposes;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connects a {@link ShardClient} to a {@link PodSession} through pipes. The test plays the shard's process. */
@Timeout(300)
@DisabledOnOs(OS.WINDOWS)
class ShardClientTest {
    private static final Duration POLL_PERIOD = Duration.ofMillis(50);

    private static final String PROBE = """
            echo 'skipped docker: no engine'
            build='{"description": "", "version": "", "sha256": ""}'
            echo '{"name": "x", "seed": 0, "reruns": [], "history": {"runs": {}, "covered": {}}, "targets": [
              {"name": "in the image", "options": {}, "workloads": ["set"], "faults": ["kill@one"], "weight": 1,
               "leftOut": {}, "exploredAs": "", "builds": {"tested": '"$build"', "reference": '"$build"',
               "against": "", "released": false, "identical": false, "problem": ""}}]}' >probed-plan.json
            """;

    private static final String RUN = """
            {"purpose":%s,"target":"in the image","workload":"set","verdict":"%s","directory":"runs/set/%s",\
            "started":"2026-12-20T21:04:0%d.%dZ"}
            """;

    /** The runs from this number on have the same failure. */
    private static final int FAILING = 5;

    @TempDir(factory = InMemory.class)
    Path directory;

    private final List<String> lines = new ArrayList<>();
    private RemoteShards shards;
    private String probe = PROBE;

    @BeforeEach
    void openTwoShards() {
        shards = open("--image a");
    }

    @AfterEach
    void close() {
        shards.close();
    }

    @Test
    void replacementPodContinuesWithTheSamePlanAndTheRunsSoFar() throws Exception {
        Path evicted = runPod(1, "evicted", false, 1);
        probe = "exit 1";
        Path replacement = runPod(1, "replacement", true, 3);
        runPod(2, "other", true, 2);

        assertThat(lines)
                .filteredOn(line -> line.startsWith("campaign tonight, plan "))
                .hasSize(1);
        assertThat(lines).contains("skipped docker: no engine", "[1] output of evicted", "[2] output of other");
        assertThat(evicted.resolve("released")).hasContent("70");
        assertThat(replacement.resolve("released")).hasContent("0");
        assertThat(replacement.resolve("start.json"))
                .content(StandardCharsets.UTF_8)
                .contains("--shard=1/2");
        assertThat(shards.shard(1).runs()).extracting(Purposes::numberOf).containsExactly(1, 3);
        CampaignReport report = shards.merge(Map.of());
        assertThat(report.verdict()).as(report.reason()).isEqualTo(Verdict.VALID);
        assertThat(shards.campaign().path().resolve("part-1/runs/set/1/verdict.json"))
                .hasContent("of evicted");
        assertThat(shards.campaign().path().resolve("part-1/runs/set/unfinished"))
                .doesNotExist();
        assertThat(directory.resolve("runs/shards")).doesNotExist();
    }

    @Test
    void onlyTheFirstRunWithAFailureArrivesInFull() throws Exception {
        runPod(1, "first", true, 1, FAILING, FAILING + 2);
        runPod(2, "second", true, FAILING + 1);

        assertThat(shards.merge(Map.of()).verdict()).isEqualTo(Verdict.INVALID);
        Path merged = shards.campaign().path();
        assertThat(ShardFiles.list(merged, merged))
                .contains("part-1/runs/set/1/verdict.json", "part-2/runs/set/6/verdict.json")
                .filteredOn(file -> file.endsWith("history.jsonl"))
                .containsExactly("part-1/runs/set/5/history.jsonl");
    }

    @Test
    void firstRunWithAnOldFailureDeliversItsReportButNotItsHistory() throws IOException {
        CampaignDirectory shard = CampaignDirectory.named(directory, "pod");
        Failure old = new Failure("replay", Anomaly.LOST_WRITE, "", 1, "Lost write.")
                .withComparison(new ReferenceEvidence.SameBuild());
        for (int run = 1; run <= 2; run++) {
            shard.add(SampleRuns.run(run, "", old));
            Path files = Files.createDirectories(shard.path().resolve("runs/" + run));
            for (String file : List.of("history.jsonl", "report.html", "verdict.json")) {
                Files.createFile(files.resolve(file));
            }
        }

        assertThat(ShardFiles.toDeliver(shard, file -> false))
                .containsExactly("runs/1/report.html", "runs/1/verdict.json", "runs/2/verdict.json");
    }

    @Test
    void failingRunTravelsWithoutDataOrKeys() throws IOException {
        CampaignDirectory shard = CampaignDirectory.named(directory, "pod");
        shard.add(SampleRuns.run(1, "", new Failure("replay", Anomaly.LOST_WRITE, "", 1, "Lost write.")));
        for (String name : List.of(
                "runs/1/history.jsonl",
                "runs/1/tls/ca-key.pem",
                "runs/1/auth/jwt.key",
                "runs/1/nodes/n1/node.conf",
                "runs/1/trials/set/1/data/n1/plan.json",
                "passwords.txt")) {
            Files.createDirectories(shard.path().resolve(name).resolveSibling(""));
            Files.createFile(shard.path().resolve(name));
        }

        assertThat(ShardFiles.toDeliver(shard, file -> false)).containsExactly("runs/1/history.jsonl");
        assertThat(ShardFiles.ofFailingRuns(shard)).containsExactly("runs/1/history.jsonl");
        assertThat(ShardFiles.records(shard)).containsExactly("campaign.jsonl");
    }

    @Test
    void laterTurnBringsOnlyWhatIsNew() throws Exception {
        Path pod = Files.createDirectories(directory.resolve("pod"));
        ShardClient client = new ShardClient(shards, 1, new PortableCommand(), Long.MAX_VALUE, POLL_PERIOD, lines::add);
        connect(pod, client, false);
        record(pod, 1, 1);
        connect(pod, client, false);
        record(pod, 1, 3);

        assertThat(connect(pod, client, false)).contains("runs/set/3").doesNotContain("runs/set/1");
        assertThat(connect(pod, client, false)).doesNotContain("runs/set");
        assertThat(shards.shard(1).runs()).extracting(Purposes::numberOf).containsExactly(1, 3);

        Path runs = pod.resolve(PodDirectory.campaign("tonight")).resolve("campaign.jsonl");
        Files.writeString(runs, Files.readString(runs).replace("\"valid\"", "\"unknown\""));
        connect(pod, client, false);

        assertThat(shards.shard(1).runsFile()).hasSameTextualContentAs(runs);
    }

    @Test
    void reportNamesTheLostNodes() throws Exception {
        runPod(1, "first", true, 1);
        runPod(2, "second", true, 2);
        shards.nodeLost("node2");
        shards.nodeLost("node2");

        assertThat(shards.merge(Map.of()).html()).containsIgnoringCase("lost during the campaign: node node2");
        assertThat(Json.object(Files.readString(shards.campaign().path().resolve("summary.json"))))
                .containsEntry("lostNodes", List.of("node2"));
    }

    @ParameterizedTest
    @CsvSource({"false, 2000, UNKNOWN", "true, 2000, VALID", "false, 2999, VALID"})
    void scheduledNightFailsForAnEarlierOneThatFellSilent(boolean reported, int lastSeen, Verdict expected)
            throws Exception {
        Path caller = leaveLastNight(reported, lastSeen);
        runPod(1, "first", true, 1);
        runPod(2, "second", true, 2);
        shards.checkIn("node1", false);

        CampaignReport report = shards.merge(Map.of());

        assertThat(report.verdict()).as(report.reason()).isEqualTo(expected);
        assertThat(Files.exists(caller))
                .as("only a night that still runs keeps its state")
                .isEqualTo(lastSeen > 2000);
        if (expected == Verdict.UNKNOWN) {
            assertThat(report.reason())
                    .startsWith("the earlier campaign last-night was lost with its caller on node node2");
        }
        assertThat(CampaignDirectory.named(directory.resolve("runs"), "last-night")
                        .runs())
                .hasSize(lastSeen > 2000 ? 0 : 1);
    }

    @Test
    void lostNightStillCountsAfterTheCallerThatNoticedItIsReplaced() throws Exception {
        leaveLastNight(false, 2000);
        runPod(1, "first", true, 1);
        shards.checkIn("node1", false);
        assertThat(shards.merge(Map.of(2, "pod p1 is Pending")).verdict()).isEqualTo(Verdict.UNKNOWN);
        shards.close();

        shards = open("--image a");
        runPod(2, "second", true, 2);
        shards.checkIn("node1", false);

        assertThat(shards.merge(Map.of()).reason()).startsWith("the earlier campaign last-night was lost");
    }

    /** Leaves the state of an earlier campaign, and returns the file of its caller. */
    private Path leaveLastNight(boolean reported, int yearLastSeen) throws Exception {
        runPod(1, "of last night", false, 1);
        shards.checkIn("node2", reported);
        shards.close();
        Path states = directory.resolve("runs/shards");
        Files.move(states.resolve("tonight"), states.resolve("last-night"));
        Path caller = states.resolve("last-night/caller.json");
        Files.writeString(caller, Files.readString(caller).replaceFirst("\\d{4}-", yearLastSeen + "-"));
        shards = open("--image a");
        return caller;
    }

    @Test
    void podGetsTheSchedulesThatAnotherShardHasShrunk() throws Exception {
        Path shrunk = Path.of(PodDirectory.campaign("tonight"), "runs", RunStore.SHRUNK);
        Path inFirst = Files.createDirectories(directory.resolve("first").resolve(shrunk));
        Files.writeString(inFirst.resolve("old.schedule"), "steps");
        Files.writeString(inFirst.resolve("other"), "no schedule");

        runPod(1, "first", true, 1);
        Path inSecond = runPod(2, "second", true, 2).resolve(shrunk);

        assertThat(inSecond.resolve("old.schedule")).hasContent("steps");
        assertThat(inSecond.resolve("other")).doesNotExist();
    }

    @Test
    void isUnknownWhenAShardNeverStartsAndCanBeResumed() throws Exception {
        runPod(1, "only", true, 1);

        CampaignReport report = shards.merge(Map.of(2, "pod p1 is Pending"));

        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.reason()).contains("shard 2: pod p1 is Pending");
        shards.close();
        assertThatThrownBy(() -> open("--image b")).hasMessageContaining("was started with --image a");
        shards = open("--image a");
        runPod(2, "late", true, 2);
        assertThat(shards.merge(Map.of()).verdict()).isEqualTo(Verdict.VALID);
        shards.close();
        shards = open("--image b");
        assertThat(shards.campaign().name())
                .as("a finished campaign is not repeated")
                .isEqualTo("tonight-2");
    }

    @Test
    void resumesOnlyWithTheSameMatrixButWithTheNewRulesForPassing() throws Exception {
        shards.discard();
        shards.close();
        shards = open("max-p99: 2s\nmax-unknown: 0%\n", "");
        runPod(1, "first", true, 1);
        shards.close();

        assertThatThrownBy(() -> open("max-p99: 3s\n", "")).hasMessageContaining("started with another --matrix");

        shards = open("max-p99: 2s\nmax-unknown: 50%\n", "");
        runPod(2, "second", true, 2);
        CampaignReport report = shards.merge(Map.of());
        assertThat(report.verdict()).as(report.reason()).isEqualTo(Verdict.VALID);
        assertThat(report.result().assessment().completeness().reason()).contains("of 2 runs", "50 % tolerated");
    }

    @Test
    void reportsMatrixThatTheImageRejectsAsUsageError() {
        probe = "echo 'schism: nightly.yaml, line 2: 3.9 is not installed'; exit 64";

        assertThatThrownBy(() -> runPod(1, "pod", true))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("in the pod, nightly.yaml, line 2: 3.9 is not installed");
    }

    private RemoteShards open(String settings) {
        return open(Optional.empty(), settings);
    }

    private RemoteShards open(String matrix, String settings) throws IOException {
        return open(Optional.of(Files.writeString(directory.resolve("nightly.yaml"), matrix)), settings);
    }

    private RemoteShards open(Optional<Path> matrix, String settings) {
        CampaignDirectory first = CampaignDirectory.named(directory.resolve("runs"), "tonight");
        return RemoteShards.open(
                Plugins.installed(), first, Plans.options(matrix), Plans.shard(1, 2), Baseline.EMPTY, settings);
    }

    /** Lets a pod record runs and exit, and returns its working directory. */
    private Path runPod(int shard, String name, boolean finishes, int... runs) throws Exception {
        Path pod = Files.createDirectories(directory.resolve(name));
        Files.writeString(pod.resolve("output.log"), "output of " + name + "\nincomplete");
        connect(
                pod,
                new ShardClient(shards, shard, new PortableCommand(), Long.MAX_VALUE, POLL_PERIOD, line -> {
                    lines.add(line);
                    if (line.endsWith("output of " + name)) {
                        play(pod, shard, finishes, runs);
                    }
                }),
                true);
        return pod;
    }

    /** Returns what the pod has sent. */
    private String connect(Path pod, ShardClient client, boolean stays) throws Exception {
        Pipe requests = Pipe.open();
        Pipe responses = Pipe.open();
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        OutputStream recorded = new FilterOutputStream(Channels.newOutputStream(responses.sink())) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                sent.write(bytes, offset, length);
                out.write(bytes, offset, length);
            }
        };
        PodSession session =
                new PodSession(pod, List.of("sh", "-c", probe), Channels.newInputStream(requests.source()), recorded);
        Thread server = DaemonThread.start("pod", session::serve);
        try (OutputStream out = Channels.newOutputStream(requests.sink())) {
            client.follow(new PodProtocol(Channels.newInputStream(responses.source()), out, () -> {}), stays);
        } finally {
            server.join();
        }
        return sent.toString(StandardCharsets.ISO_8859_1);
    }

    private static void record(Path pod, int shard, int... runs) throws IOException {
        Path campaign = pod.resolve(PodDirectory.campaign("tonight"));
        for (int run : runs) {
            Path files = Files.createDirectories(campaign.resolve("runs/set/" + run));
            for (String file : List.of("history.jsonl", "verdict.json", "shrunk/runs/history.jsonl")) {
                Files.createDirectories(files.resolve(file).getParent());
                Files.writeString(files.resolve(file), "of " + pod.getFileName());
            }
            String verdict = run >= FAILING ? "invalid" : "valid";
            Files.writeString(
                    campaign.resolve("campaign.jsonl"),
                    SampleRuns.completed(
                            RUN.formatted(Json.line(Purpose.stored(Purposes.of(run))), verdict, run, run, shard)),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
    }

    private static void play(Path pod, int shard, boolean finishes, int... runs) {
        Path campaign = pod.resolve(PodDirectory.campaign("tonight"));
        try {
            Files.writeString(
                    Files.createDirectories(campaign.resolve("runs/set/unfinished"))
                            .resolve("file"),
                    "");
            record(pod, shard, runs);
            if (finishes) {
                String plan = CampaignShard.read(campaign).orElseThrow().plan();
                new CampaignShard(shard, 2, 0, "", false, plan, false).write(CampaignDirectory.at(campaign));
            }
            Files.writeString(pod.resolve("exited"), finishes ? "0" : "2");
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
