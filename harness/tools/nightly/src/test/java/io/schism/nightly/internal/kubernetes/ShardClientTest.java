package io.schism.nightly.internal.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nemesis.spi.thread.DaemonThread;
import io.schism.nightly.internal.campaign.MatrixOptions;
import io.schism.nightly.internal.campaign.PlanOptions;
import io.schism.nightly.internal.campaign.RemoteShards;
import io.schism.nightly.internal.report.CampaignDirectory;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.report.Purposes;
import io.schism.results.spi.store.Json;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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

/** Connects a {@link ShardClient} to a {@link PodSession} through pipes. The test plays the shard's process. */
@Timeout(300)
@DisabledOnOs(OS.WINDOWS)
class ShardClientTest {
    private static final String PROBE = """
            echo 'skipped docker: no engine'
            echo '{"name": "x", "history": {}, "targets":
              [{"name": "in the image", "workloads": ["set"], "faults": ["kill@one"], "weight": 1}]}' >probed-plan.json
            """;

    private static final String RUN = """
            {"purpose":%s,"target":"in the image","workload":"set","verdict":"%s","directory":"runs/set/%s",\
            "started":"2026-12-20T21:04:0%d.%dZ","explanation":{}}
            """;

    @TempDir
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
        Path evicted = runPod(1, "evicted", false, 0, 1);
        probe = "exit 1";
        Path replacement = runPod(1, "replacement", true, 3);
        runPod(2, "other", true, 0, 2);

        assertThat(lines)
                .filteredOn(line -> line.startsWith("campaign tonight, plan "))
                .hasSize(1);
        assertThat(lines).contains("skipped docker: no engine", "[1] output of evicted", "[2] output of other");
        assertThat(evicted.resolve("released")).hasContent("70");
        assertThat(replacement.resolve("released")).hasContent("0");
        assertThat(replacement.resolve("start.json"))
                .content(StandardCharsets.UTF_8)
                .contains("--shard=1/2");
        assertThat(shards.shard(1).runs()).extracting(Purposes::numberOf).containsExactly(0, 1, 3);
        CampaignReport report = shards.merge(Map.of());
        assertThat(report.verdict()).as(report.reason()).isEqualTo(Verdict.VALID);
        assertThat(shards.campaign().path().resolve("part-1/runs/set/1/history.jsonl"))
                .hasContent("of evicted");
        assertThat(shards.campaign().path().resolve("part-1/runs/set/unfinished"))
                .doesNotExist();
        assertThat(directory.resolve("runs/shards")).doesNotExist();
    }

    @Test
    void podGetsTheSchedulesThatAnotherShardHasShrunk() throws Exception {
        Path shrunk = Path.of(PodDirectory.campaign("tonight"), "runs", RunStore.SHRUNK);
        Path inFirst = Files.createDirectories(directory.resolve("first").resolve(shrunk));
        Files.writeString(inFirst.resolve("old.schedule"), "steps");
        Files.writeString(inFirst.resolve("other"), "no schedule");

        runPod(1, "first", true, 0, 1);
        Path inSecond = runPod(2, "second", true, 0, 2).resolve(shrunk);

        assertThat(inSecond.resolve("old.schedule")).hasContent("steps");
        assertThat(inSecond.resolve("other")).doesNotExist();
    }

    @Test
    void isUnknownWhenAShardNeverStartsAndCanBeResumed() throws Exception {
        runPod(1, "only", true, 0, 1);

        CampaignReport report = shards.merge(Map.of(2, "pod p1 is Pending"));

        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.reason()).contains("shard 2: pod p1 is Pending");
        shards.close();
        assertThatThrownBy(() -> open("--image b")).hasMessageContaining("was started with --image a");
        shards = open("--image a");
        runPod(2, "late", true, 0, 2);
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
        runPod(1, "first", true, 0, 1);
        shards.close();

        assertThatThrownBy(() -> open("max-p99: 3s\n", "")).hasMessageContaining("started with another --matrix");

        shards = open("max-p99: 2s\nmax-unknown: 50%\n", "");
        runPod(2, "second", true, 0, 2);
        CampaignReport report = shards.merge(Map.of());
        assertThat(report.verdict()).as(report.reason()).isEqualTo(Verdict.VALID);
        assertThat(report.assessment().completeness().reason()).contains("of 2 runs", "50 % tolerated");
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
                Plugins.installed(),
                first,
                MatrixOptions.of(matrix),
                PlanOptions.shard(1, 2),
                Baseline.EMPTY,
                settings);
    }

    /** Lets a pod record runs and exit, and returns its working directory. */
    private Path runPod(int shard, String name, boolean finishes, int... runs) throws Exception {
        Path pod = Files.createDirectories(directory.resolve(name));
        Pipe requests = Pipe.open();
        Pipe responses = Pipe.open();
        PodSession session = new PodSession(
                pod,
                List.of("sh", "-c", probe),
                Channels.newInputStream(requests.source()),
                Channels.newOutputStream(responses.sink()));
        Thread server = DaemonThread.start("pod", session::serve);
        Files.writeString(pod.resolve("output.log"), "output of " + name + "\nincomplete");
        ShardClient client = new ShardClient(shards, shard, new PortableCommand(), Long.MAX_VALUE, line -> {
            lines.add(line);
            if (line.endsWith("output of " + name)) {
                play(pod, shard, finishes, runs);
            }
        });
        try (OutputStream out = Channels.newOutputStream(requests.sink())) {
            client.follow(new PodProtocol(Channels.newInputStream(responses.source()), out, () -> {}));
        } finally {
            server.join();
        }
        return pod;
    }

    private static void play(Path pod, int shard, boolean finishes, int... runs) {
        Path campaign = pod.resolve(PodDirectory.campaign("tonight"));
        try {
            Files.writeString(
                    Files.createDirectories(campaign.resolve("runs/set/unfinished"))
                            .resolve("file"),
                    "");
            for (int run : runs) {
                Path history = Files.createDirectories(campaign.resolve("runs/set/" + run))
                        .resolve("history.jsonl");
                Files.writeString(history, "of " + pod.getFileName());
                Files.writeString(
                        campaign.resolve("campaign.jsonl"),
                        RUN.formatted(Json.line(Purposes.of(run)), run == 0 ? "invalid" : "valid", run, run, shard),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND);
            }
            if (finishes) {
                Path progress = campaign.resolve(RemoteShards.SHARD_FILE);
                Files.writeString(
                        progress,
                        Files.readString(progress)
                                .replace("true", "false")
                                .replaceAll("it has not started|pod p1 is Pending", ""));
            }
            Files.writeString(pod.resolve("exited"), finishes ? "0" : "2");
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
