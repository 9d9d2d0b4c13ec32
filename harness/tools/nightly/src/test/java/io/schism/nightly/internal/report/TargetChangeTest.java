package io.schism.nightly.internal.report;

import static io.schism.nightly.internal.store.SampleRuns.CRASH;
import static io.schism.nightly.internal.store.SampleRuns.LEASE;
import static io.schism.nightly.internal.store.SampleRuns.LOST;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.assess.EarlierCampaigns;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignMetrics;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Explanation;
import io.schism.nightly.internal.store.Purposes;
import io.schism.nightly.internal.store.RunExecution;
import io.schism.nightly.internal.store.RunRequest;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.comparison.ChangeCoverage;
import io.schism.results.spi.comparison.ChangeReport;
import io.schism.results.spi.comparison.ChangeReport.Difference;
import io.schism.results.spi.comparison.ChangeReport.Fix;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.comparison.SideBySide;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunFile;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import io.schism.results.spi.verdict.Trials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TargetChangeTest {
    private static final SideBySide BUILDS = new SideBySide(
            "3 nodes",
            Map.of(),
            List.of(),
            List.of(new SideBySide.StepRow(1, "tick n1", List.of("vote granted"), List.of("vote refused"))));

    @TempDir
    Path directory;

    @Test
    void lineIsMissedOnlyIfEverySearchThatMeasuredHasMissedIt() throws IOException {
        ChangeCoverage none = ChangeCoverage.notMeasured("no coverage");
        for (ChangeCoverage coverage : List.of(none, missing(1, 2, 3), none, missing(3, 4))) {
            add(search(Verdict.VALID, Map.of()), coverage, List.of(), List.of());
        }

        assertThat(merged().change()).isEqualTo(missing(3));
        assertThat(merged().comparedEpisodes()).isEqualTo(40);
    }

    @Test
    void listsEachKindOfDifferenceOnceWithItsShortestSchedule() throws IOException {
        add(
                search(Verdict.VALID, Map.of()),
                missing(1),
                List.of(difference("rare", 4), difference("common", 9)),
                List.of());
        add(search(Verdict.VALID, Map.of()), missing(1), List.of(difference("common", 5)), List.of());

        assertThat(merged().differences())
                .containsExactly(
                        new Difference("common", 4, "runs/2/a.schedule", 5, 2, BUILDS, null),
                        new Difference("rare", 2, "runs/1/a.schedule", 4, 1, BUILDS, null));
    }

    @Test
    void failureIsFixedOnlyIfNoRunHadIt() throws IOException {
        add(search(Verdict.VALID, Map.of()), missing(1), List.of(), List.of(fix(LOST), fix(CRASH), fix(LEASE)));
        campaign().add(SampleRuns.run(2, "", CRASH.causedBy("another-bug")));
        assertThat(merged().fixed()).hasSize(3);

        campaign().add(SampleRuns.run(3, "", LOST));
        assertThat(merged().fixed()).extracting(Fix::bug).containsExactly(CRASH.bug(), LEASE.bug());

        campaign().add(search(Verdict.VALID, Map.of("accepted." + CRASH.bug(), 1.0)));
        assertThat(merged().fixed()).extracting(Fix::bug).containsExactly(LEASE.bug());

        Finding old = Finding.passedOver(
                Status.OLD,
                new Failure("", LEASE.anomaly(), "", 1, "").withComparison(new ReferenceEvidence.Reproduced()),
                List.of(),
                Optional.empty(),
                1,
                "",
                SampleRuns.DIAGNOSIS);
        campaign()
                .add(search(Verdict.VALID, Map.of())
                        .withSearch(new ReferenceComparison(
                                new ReferenceComparison.Build("etcd", "", false, ""),
                                1,
                                1,
                                0,
                                0,
                                List.of(old),
                                List.of())));
        assertThat(merged().fixed()).isEmpty();
    }

    @Test
    void inconclusiveSearchLeavesOpenWhetherAnythingIsNew() throws IOException {
        add(search(Verdict.VALID, Map.of(CampaignMetrics.EPISODES, 12.0)), missing(1), List.of(), List.of());
        assertThat(report().consoleLines()).contains("new     no new failure in 12 episodes");

        campaign().add(search(Verdict.UNKNOWN, Map.of()));
        assertThat(report().consoleLines()).contains("new     unknown: a search was inconclusive");
    }

    @Test
    void everyOutputHasTheAnswersAndBothBuilds() throws IOException {
        add(search(Verdict.INVALID, Map.of()), missing(1), List.of(difference("another vote", 1)), List.of(fix(LEASE)));
        CampaignReport report = report();

        assertThat(List.of(String.join("\n", report.consoleLines()), CampaignExports.markdown(report), report.html()))
                .allSatisfy(text -> assertThat(text)
                        .contains(
                                "5 of 6 changed lines ran",
                                "1 new failure",
                                LEASE.bug(),
                                "another vote",
                                "vote refused"));
        assertThat(CampaignSummary.of(report)).contains("\"reached\" : 5", LEASE.bug(), "another vote");
    }

    private static ChangeCoverage missing(Integer... lines) {
        return new ChangeCoverage(
                6, 6 - lines.length, List.of(new ChangeCoverage.SourceLines("raft.go", List.of(lines))), "");
    }

    private static Difference difference(String kind, int steps) {
        return new Difference(kind, 2, "a.schedule", steps, 1, BUILDS, null);
    }

    private static Fix fix(Failure failure) {
        return new Fix(failure.anomaly().id(), failure.bug(), "", "b.schedule", new Trials(5, 5), new Trials(0, 5));
    }

    private CampaignRun search(Verdict verdict, Map<String, Double> metrics) {
        int number = campaign().runs().size() + 1;
        return new CampaignRun(
                Purposes.of(number),
                new RunRequest("etcd 3.7.5, lock-step", CampaignRun.EXPLORE, List.of(), List.of(), "", TestSpec.EMPTY),
                new RunExecution(Instant.EPOCH, 1, false, "runs/" + number, metrics, List.of()),
                SampleRuns.result(verdict, "simulated", List.of(), ""),
                Explanation.NONE);
    }

    private void add(CampaignRun search, ChangeCoverage coverage, List<Difference> differences, List<Fix> fixed)
            throws IOException {
        RunFile.CHANGE.write(
                Files.createDirectories(directory.resolve(search.directory())),
                new ChangeReport(coverage, 10, 0, 0, differences, fixed, 0, search.hasFailure() ? BUILDS : null));
        campaign().add(search);
    }

    private CampaignDirectory campaign() {
        return CampaignDirectory.at(directory);
    }

    private ChangeReport merged() {
        return report().assessed().changes().get(0).report();
    }

    private CampaignReport report() {
        return new CampaignReport(
                campaign(),
                EarlierCampaigns.NONE,
                SampleRuns.scope(Optional.empty(), List.of()),
                new Gate(Baseline.EMPTY, LocalDate.EPOCH, 5));
    }
}
