package io.schism.nightly.internal.execute;

import static io.schism.nightly.internal.execute.SimulatedCampaign.INCONCLUSIVE;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.stats.Statistics;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.execute.SimulatedCampaign.Kind;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.shard.MergedCampaign;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how simulated campaigns spend their budget. Their runs do too little work to meet the requirements. */
class CampaignBudgetTest {
    @TempDir(factory = InMemory.class)
    Path directory;

    private SimulatedCampaign campaign;

    @BeforeEach
    void createCampaign() {
        campaign = new SimulatedCampaign(directory);
        campaign.budget = Duration.ofMinutes(5);
        campaign.plannedRuns = Integer.MAX_VALUE;
        campaign.explores = true;
        campaign.duration = test -> test.get(TestKey.TIME_LIMIT).plusSeconds(8);
        History oneWrite = History.of(List.of(
                new Operation(0, 0, 0, Operation.Type.INVOKE, "write", null, 1L, null),
                new Operation(1, 1_000_000, 0, Operation.Type.OK, "write", null, 1L, null)));
        campaign.measurements = List.of(new Statistics().check(oneWrite, Budget.ofDefaults()));
    }

    @Test
    void endsAtTheFirstFailureOfAnAdapterThatHasNeverWorked() {
        campaign.explores = false;

        CampaignReport report = campaign.run(call -> List.of(SimulatedCampaign.BROKEN_ADAPTER));

        assertThat(campaign.calls).hasSize(1);
        assertThat(report.status()).isEqualTo("unknown");
        assertThat(report.reason()).contains("the adapter failed (see adapter-error.txt)");
    }

    @Test
    void continuesAfterAFailureOfAnAdapterThatHasWorked() {
        campaign.explores = false;

        var unused = campaign.run(call -> call.number() == 2 ? List.of(SimulatedCampaign.BROKEN_ADAPTER) : List.of());

        assertThat(campaign.calls).hasSizeGreaterThan(3);
    }

    @Test
    void shortCampaignOnAChangeMostlySearchesAndSaysWhatItLeftOut() {
        CampaignReport report = runHealthy();

        assertThat(calls()).containsExactly("PLANNED 60", "SEARCH 222");
        assertThat(report.status()).isEqualTo("valid");
        assertThat(report.reason()).endsWith("a short campaign, with 70 episodes and partial coverage");
        assertThat(campaign.lines).contains("searching etcd 3.7.5 custom, lock-step for 222 s");
        assertThat(campaign.directory().path().resolve("summary.json"))
                .content(StandardCharsets.UTF_8)
                .contains("work (1 of 10,000");
    }

    @ParameterizedTest
    @CsvSource({"90, valid", "600, valid", "1199, valid", "1200, unknown", "3000, unknown"})
    @Tag("ci")
    void usesItsBudgetAndNeedsFullCoverageOnlyIfItIsLong(int seconds, String status) {
        campaign.budget = Duration.ofSeconds(seconds);

        assertThat(runHealthy().status()).isEqualTo(status);
        assertThat(campaign.elapsed()).isBetween(campaign.budget.minusSeconds(30), campaign.budget);
        CampaignReport merged = MergedCampaign.of(
                Plugins.installed(),
                List.of(campaign.directory().path()),
                CampaignDirectory.named(directory, "merged"));
        assertThat(merged.status()).isEqualTo(status);
    }

    @ParameterizedTest
    @ValueSource(strings = {"faults: [kill]", "workloads: [register, set]"})
    void shortCampaignIsUnknownWithoutWhatTheUserNamed(String yaml) throws IOException {
        campaign.matrix = Optional.of(Files.writeString(directory.resolve("nightly.yaml"), yaml));

        CampaignReport report = runHealthy();

        assertThat(report.status()).isEqualTo("unknown");
        assertThat(report.reason()).matches("not checked: (fault kill|workload set) .*");
    }

    @Test
    void searchThatEndsLateCostsItsTargetNoTest() {
        campaign.budget = Duration.ofSeconds(90);
        campaign.duration = test -> test.get(TestKey.TIME_LIMIT).plusSeconds(test.has(TestKey.AGAINST) ? 70 : 8);

        assertThat(runHealthy().status()).isEqualTo("valid");
        assertThat(calls()).containsExactly("PLANNED 20", "SEARCH 52");
    }

    @Test
    void searchIsNeverTheOnlyRun() {
        campaign.plannedRuns = 1;

        assertThat(runHealthy().status()).isEqualTo("valid");
        assertThat(calls()).containsExactly("PLANNED 60");
    }

    @Test
    void namesASearchThatDidNotFit() {
        campaign.budget = Duration.ofSeconds(50);

        assertThat(runHealthy().consoleLines()).anyMatch(line -> line.contains("no search in lock-step ran"));
    }

    @Test
    void startsNoRunThatCannotFinish() {
        campaign.budget = Duration.ofSeconds(29);

        assertThat(runHealthy().status()).isEqualTo("unknown");
        assertThat(calls()).isEmpty();
    }

    @Test
    void inconclusiveSearchIsRetriedOnlyInFull() {
        CampaignReport report = campaign.run(
                call -> call.kind() == Kind.SEARCH && call.number() == 1 ? List.of(INCONCLUSIVE) : List.of());
        assertThat(report.status()).isEqualTo("unknown");

        campaign.budget = Duration.ofMinutes(9);
        assertThat(runHealthy().status()).isEqualTo("valid");
        assertThat(calls()).startsWith("PLANNED 60", "SEARCH 222", "SEARCH 222");
    }

    @Test
    void regressionInTheOnlyRealTimeRunIsDetected() {
        Failure lost = new Failure("replay", Anomaly.LOST_WRITE, "", 1, "Lost write.");

        CampaignReport report = campaign.run(
                call -> call.kind() == Kind.PLANNED || call.kind() == Kind.ON_BUILD ? List.of(lost) : List.of());

        assertThat(report.status()).isEqualTo("invalid");
    }

    @Test
    void summaryAddsUpTheEpisodes() {
        campaign.budget = Duration.ofHours(1);
        campaign.plannedRuns = 7;

        runHealthy();

        assertThat(campaign.directory().path().resolve("summary.json"))
                .content(StandardCharsets.UTF_8)
                .contains("\"episodes\" : " + 2 * SimulatedCampaign.EPISODES);
    }

    private CampaignReport runHealthy() {
        return campaign.run(call -> List.of());
    }

    /** Returns the kind of each run, and its time limit in seconds. */
    private List<String> calls() {
        return campaign.calls.stream()
                .map(call ->
                        call.kind() + " " + call.test().get(TestKey.TIME_LIMIT).toSeconds())
                .toList();
    }
}
