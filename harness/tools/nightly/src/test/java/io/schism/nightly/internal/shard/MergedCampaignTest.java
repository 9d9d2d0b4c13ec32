package io.schism.nightly.internal.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.budget.CampaignShard;
import io.schism.nightly.internal.budget.DiskBudget;
import io.schism.nightly.internal.budget.StoredRuns;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.Plans;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Explanation;
import io.schism.nightly.internal.store.Purposes;
import io.schism.nightly.internal.store.RunExecution;
import io.schism.nightly.internal.store.RunRequest;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MergedCampaignTest {
    private static final Instant START = Instant.parse("2026-12-17T20:00:00Z");
    private static final CampaignTarget RATIS = Plans.target(
            "ratis, local",
            TestSpec.EMPTY,
            List.of("register", "set"),
            List.of("kill@one", "pause@one"),
            1,
            Map.of(),
            "");

    @TempDir
    Path root;

    private int runCount;

    @Test
    void mergesRunsAndReportsOfAllShards() throws IOException {
        Path one = shard("one", run(1, "runs/register/a", Verdict.VALID));
        Path two = shard("two", run(2, "runs/set/b", Verdict.VALID));
        Files.createDirectories(two.resolve("runs/set/b"));
        Files.writeString(two.resolve("runs/set/b/report.html"), "of b");

        CampaignReport report = MergedCampaign.of(Plugins.installed(), List.of(one, two), merged());

        assertThat(report.verdict()).as(report.reason()).isEqualTo(Verdict.VALID);
        assertThat(merged().runs()).hasSize(2);
        assertThat(merged().path().resolve("part-2/runs/set/b/report.html")).hasContent("of b");
        assertThat(merged().path().resolve("campaign.html"))
                .content(StandardCharsets.UTF_8)
                .contains("part-2/runs/set/b/report.html");
    }

    @Test
    void copiesNeitherDataNorKeys() throws IOException {
        Path shard = shard("one", run(1, "runs/set/a", Verdict.VALID));
        for (String name : List.of("nodes/n1/output.log", "data/n1/node.conf", "tls/ca-key.pem", "auth/jwt.key")) {
            Path file = shard.resolve("runs/set/a").resolve(name);
            Files.createDirectories(file.resolveSibling(""));
            Files.createFile(file);
        }

        MergedCampaign.of(Plugins.installed(), List.of(shard), merged());

        Path copy = merged().path().resolve("part-1/runs/set/a");
        assertThat(ShardFiles.list(copy, copy)).containsExactly("nodes/n1/output.log");
    }

    @Test
    void isUnknownWhenShardIsMissing() {
        Path one = shard("one", run(1, "", Verdict.VALID));
        Path three = shard("three", run(3, "", Verdict.VALID));
        new CampaignShard(1, 3, 0, "", false, "abc", false).write(CampaignDirectory.at(one));
        new CampaignShard(3, 3, 0, "", false, "abc", false).write(CampaignDirectory.at(three));

        CampaignReport report = MergedCampaign.of(Plugins.installed(), List.of(one, three), merged());

        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.reason()).startsWith("shard 2 is missing");
    }

    @Test
    void rejectsFinishedShardThatHasLostItsRuns() throws IOException {
        Path one = shard("one", run(1, "", Verdict.VALID));
        Path two = shard("two", run(2, "", Verdict.INVALID));
        new CampaignShard(1, 2, 0, "", false, "abc", false).write(CampaignDirectory.at(one));
        new CampaignShard(2, 2, 0, "", false, "abc", false).write(CampaignDirectory.at(two));
        Files.delete(two.resolve("campaign.jsonl"));

        assertThatThrownBy(() -> MergedCampaign.of(Plugins.installed(), List.of(one, two), merged()))
                .hasMessageContaining("has 0 runs, but shard.json counts 1");
    }

    @Test
    void isUnknownWhenShardWasStopped() {
        Path one = shard("one", run(1, "", Verdict.VALID));
        Path two = shard("two", run(2, "", Verdict.VALID));
        new CampaignShard(1, 2, 0, "", false, "abc", false).write(CampaignDirectory.at(one));
        new CampaignShard(2, 2, 0, "the campaign was stopped", false, "abc", false).write(CampaignDirectory.at(two));

        CampaignReport report = MergedCampaign.of(Plugins.installed(), List.of(one, two), merged());

        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.reason()).startsWith("shard 2: the campaign was stopped");
    }

    @Test
    void rejectsShardsOfDifferentPlans() {
        Path one = shard("one", run(1, "", Verdict.VALID));
        Path two = shard("two", run(2, "", Verdict.VALID));
        new CampaignShard(1, 2, 0, "", false, "abc", false).write(CampaignDirectory.at(one));
        new CampaignShard(2, 2, 0, "", false, "def", false).write(CampaignDirectory.at(two));

        assertThatThrownBy(() -> MergedCampaign.of(Plugins.installed(), List.of(one, two), merged()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("different plans", "abc", "def", "--write-plan");
    }

    @Test
    void rejectsShardsWithDifferentMatrices() {
        Path one = shard("one", run(1, "", Verdict.VALID));
        Path two = shard("two", run(2, "", Verdict.VALID));
        CampaignDirectory.at(two).write("nightly.yaml", "workloads: [register]\n");
        CampaignShard.read(two).orElseThrow().write(CampaignDirectory.at(two));

        assertThatThrownBy(() -> MergedCampaign.of(Plugins.installed(), List.of(one, two), merged()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("used a different --matrix");
    }

    @Test
    void dropsPathsOutsideCampaignDirectory() {
        Path one = shard("one", run(1, "runs/../../../etc", Verdict.VALID));

        MergedCampaign.of(Plugins.installed(), List.of(one), merged());

        assertThat(merged().runs()).allMatch(run -> run.directory().isEmpty());
    }

    @Test
    void prunesOnlyRunsInsideShard() throws IOException {
        Path outside =
                Files.writeString(StoredRuns.concluded(root.resolve("other")).resolve("history.jsonl"), "x");
        Path one = shard("one", run(1, "runs/../../other", Verdict.VALID));
        CampaignDirectory.at(one).add(run(2, "runs/set/a", Verdict.VALID));
        Path inside = Files.writeString(
                StoredRuns.concluded(one.resolve("runs/set/a")).resolve("history.jsonl"), "x");

        new DiskBudget(CampaignDirectory.at(one), 0, new Gate(Baseline.EMPTY, LocalDate.EPOCH, 0), line -> {})
                .enforce();

        assertThat(outside).exists();
        assertThat(inside).doesNotExist();
    }

    @Test
    void rejectsDuplicateShard() {
        Path one = shard("one", run(1, "", Verdict.VALID));

        assertThatThrownBy(() -> MergedCampaign.of(Plugins.installed(), List.of(one, one), merged()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("specify each shard only once");
    }

    @Test
    void mergesAgainButNeverOverwritesAnotherCampaign() {
        Path one = shard("one", run(1, "", Verdict.VALID));
        Path two = shard("two", run(2, "", Verdict.VALID));
        MergedCampaign.of(Plugins.installed(), List.of(one), merged());

        assertThat(MergedCampaign.of(Plugins.installed(), List.of(one, two), merged())
                        .verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(merged().runs()).hasSize(2);
        assertThatThrownBy(() -> MergedCampaign.of(Plugins.installed(), List.of(one), merged()))
                .hasMessageContaining("already holds a campaign");
        assertThatThrownBy(() -> MergedCampaign.of(Plugins.installed(), List.of(one), CampaignDirectory.at(one)))
                .hasMessageContaining("already holds a campaign");
        assertThat(CampaignDirectory.at(one).runs()).hasSize(1);
    }

    @Test
    void keepsWhatTheDestinationHoldsAndWhatWasAddedSinceTheLastMerge() throws IOException {
        Path one = shard("one", run(1, "runs/set/a", Verdict.VALID));
        Path two = shard("two", run(2, "runs/set/b", Verdict.VALID));
        Path ofShard = StoredRuns.concluded(two.resolve("runs/set/b"));
        StoredRuns.write(ofShard.resolve("report.html"), "of the shard");
        StoredRuns.write(ofShard.resolve("shrunk/reproducer-1.yaml"), "long");
        Path plan = StoredRuns.write(merged().path().resolve("plan.txt"), "mine");
        MergedCampaign.of(Plugins.installed(), List.of(two), merged());
        Path run = merged().path().resolve("part-1/runs/set/b");
        Path notes = StoredRuns.write(run.resolve("NOTES.md"), "mine");
        AtomicFile.write(run.resolve("shrunk/reproducer-1.yaml"), "short");
        AtomicFile.write(run.resolve("report.html"), "under another baseline");

        MergedCampaign.of(Plugins.installed(), List.of(one, two), merged());

        assertThat(List.of(plan, notes)).allMatch(Files::exists);
        assertThat(run.resolve("shrunk/reproducer-1.yaml")).hasContent("short");
        assertThat(run.resolve("report.html")).hasContent("of the shard");
        assertThat(merged().runs())
                .map(CampaignRun::directory)
                .containsExactly("part-2/runs/set/a", "part-1/runs/set/b");
    }

    @Test
    void refusesToOverwriteAFileInADestinationThatIsNoCampaign() throws IOException {
        Path one = shard("one", run(1, "", Verdict.VALID));
        Path summary = StoredRuns.write(merged().path().resolve("summary.md"), "mine");

        assertThatThrownBy(() -> MergedCampaign.of(Plugins.installed(), List.of(one), merged()))
                .hasMessageContaining("would overwrite " + summary);
        assertThat(summary).hasContent("mine");
    }

    private CampaignDirectory merged() {
        return CampaignDirectory.named(
                root.resolve("whole"), LocalDate.of(2026, 12, 17).toString());
    }

    private Path shard(String name, CampaignRun run) {
        Path path = root.resolve(name);
        CampaignDirectory campaign = CampaignDirectory.at(path);
        campaign.add(run);
        CampaignTarget.write(List.of(RATIS), campaign);
        new CampaignShard(1, 1, 0, "", false, "abc", false).write(campaign);
        return path;
    }

    private CampaignRun run(int number, String directory, Verdict verdict) {
        return new CampaignRun(
                Purposes.of(number),
                new RunRequest(
                        RATIS.name(),
                        "register",
                        List.of("kill@one"),
                        List.of("test", "--seed", Integer.toString(number)),
                        "",
                        TestSpec.parse("--seed " + Integer.toString(number))),
                new RunExecution(
                        START.plusSeconds(++runCount), 30_000, false, directory, Map.of(), List.of("kill@one")),
                SampleRuns.result(verdict, "because", List.of(), ""),
                Explanation.NONE);
    }
}
