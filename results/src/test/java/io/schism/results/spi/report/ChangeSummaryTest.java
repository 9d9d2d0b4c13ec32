package io.schism.results.spi.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.history.History;
import io.schism.results.SampleRuns;
import io.schism.results.spi.Results;
import io.schism.results.spi.comparison.ChangeCoverage;
import io.schism.results.spi.comparison.ChangeReport;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.comparison.SideBySide;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunFile;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import io.schism.results.spi.verdict.Trials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChangeSummaryTest {
    private static final String HOSTILE = "<img src=x>|\n# [a](b)\u001b[2J";
    private static final Anomaly LOST = Anomaly.of("lost-write");
    private static final Finding LISTED = Finding.passedOver(
            Status.UNDECIDED,
            new Failure("", LOST, "", 1, "lost").withComparison(ReferenceEvidence.Sampled.PENDING),
            List.of(),
            Optional.of(Path.of("1.schedule")),
            3,
            "",
            new Diagnosis("", "", "", Anomaly.LOST_WRITE, new Needs(List.of(), Map.of(), false)));
    private static final Result VALID = Results.of(CheckResult.valid("search", "no violation"));
    private static final RunInfo INFO = new RunInfo(
            "explore",
            "etcd",
            RunInfo.LOCK_STEP,
            SampleRuns.info().nodes(),
            0,
            1,
            Instant.EPOCH,
            null,
            Instant.EPOCH,
            List.of("./schism", "explore"),
            Map.of("binary", "head/etcd"),
            Map.of());

    @TempDir
    Path runs;

    @Test
    void listsTheLinesThatNeverRan() {
        ChangeAnswer answer = ChangeAnswer.reached(new ChangeCoverage(
                6, 2, List.of(new ChangeCoverage.SourceLines("a/B.java", List.of(300, 301, 302, 309))), ""));

        assertThat(answer.text()).isEqualTo("2 of 6 changed lines ran");
        assertThat(answer.items()).containsExactly("never ran: a/B.java:300-302, 309");
    }

    @Test
    void claimsNothingThatWasNotChecked() throws IOException {
        ChangeReport report =
                new ChangeReport(ChangeCoverage.notMeasured("no counters"), 0, 0, 0, List.of(), List.of(), 2, null);
        Result stopped = Results.of(CheckResult.unknown("search", "stopped"));

        assertThat(ChangeSummary.read(INFO, stopped, store(report).path())
                        .orElseThrow()
                        .answers())
                .extracting(ChangeAnswer::text)
                .containsExactly(
                        "not measured: no counters",
                        "unknown: the search of 9 episodes was inconclusive",
                        "unknown: no episode was compared; not played: 2 schedules of known bugs",
                        "unknown: no episode was compared");
    }

    @Test
    void doesNotRuleOutAFixAfterAFailure() {
        SideBySide failure = new SideBySide("3 voters", Map.of(), List.of(), List.of());
        ChangeCoverage coverage = ChangeCoverage.notMeasured("no counters");

        assertThat(ChangeAnswer.fixed(new ChangeReport(coverage, 9, 0, 0, List.of(), List.of(), 0, failure))
                        .text())
                .startsWith("unknown");
        assertThat(ChangeAnswer.fixed(new ChangeReport(coverage, 9, 0, 0, List.of(), List.of(), 0, null))
                        .text())
                .isEqualTo("no fix seen");
    }

    @Test
    void callsARejectedFailureNewOnlyIfTheComparisonDoes() {
        Result notExcused = rejecting(new ReferenceEvidence.NoReference());
        Result moreFrequent = rejecting(new ReferenceEvidence.Sampled(new Trials(8, 8), new Trials(0, 8), true, 1));
        ReferenceComparison old = comparison(List.of(LISTED), List.of());

        assertThat(ChangeAnswer.newFailures(VALID, old).text()).isEqualTo("no new failure in 9 episodes");
        assertThat(ChangeAnswer.newFailures(notExcused, old).text()).contains("the failure is old");
        assertThat(ChangeAnswer.newFailures(notExcused, comparison(List.of(), List.of(LISTED)))
                        .text())
                .startsWith("unknown");
        assertThat(ChangeAnswer.newFailures(moreFrequent, old).text()).contains("lost-write", "8 of 8");
    }

    @Test
    void namesBothBuildsAndEscapesTheirTextInEveryFormat() throws IOException {
        SideBySide builds = new SideBySide(
                HOSTILE,
                Map.of(HOSTILE, HOSTILE),
                List.of(HOSTILE),
                List.of(new SideBySide.StepRow(1, HOSTILE, List.of(HOSTILE.repeat(1000)), List.of(HOSTILE))));
        ChangeReport.Difference difference =
                new ChangeReport.Difference(HOSTILE, 2, "difference-1.schedule", 1, 0, builds, null);
        RunDirectory directory = store(new ChangeReport(
                ChangeCoverage.notMeasured(HOSTILE), 9, 0, 0, Collections.nCopies(50, difference), List.of(), 0, null));
        RunRecord run = inLockStep(SampleRuns.valid(100));

        String markdown = MarkdownSummary.of(run, VALID, directory.path());
        String html = Report.html(run, VALID, directory, LogFormat.TEXT);

        assertThat(List.of(markdown, html))
                .allSatisfy(text -> assertThat(text)
                        .contains(
                                "head/etcd, etcd",
                                "base/etcd, etcd",
                                "50 differences in 9 compared episodes",
                                "… 44 more")
                        .contains("difference-1.schedule --binary head/etcd --against base/etcd")
                        .doesNotContain("<img src=x", "\u001b", "\n# [a]"));
        assertThat(markdown).hasSizeLessThan(20_000).contains("&gt;\\| \\# \\[a\\](b)");
        assertThat(SideBySideCard.of(builds).lines()).noneMatch(line -> line.contains("\u001b") || line.contains("\n"));
    }

    @Test
    void countsStepsInsteadOfSecondsOnlyInLockStep() {
        RunRecord run = SampleRuns.invalid(300);
        String cell = ">\\d+\\.\\d{3} s</td>";

        assertThat(body(run)).containsPattern(cell).doesNotContain("in step ");
        assertThat(body(inLockStep(run)))
                .doesNotContainPattern(cell)
                .containsPattern(">step \\d+</td>")
                .containsPattern("The system violated a guarantee[^<]* in step \\d+\\.");
    }

    @Test
    void showsStoredTextOfLockStepUnchanged() {
        String reason = "n1 returned lunch at 12.500 s";
        RunRecord run = new RunRecord(
                INFO, History.of(List.of()), List.of(), CheckResult.unknown("store", reason), List.of(), List.of());

        assertThat(body(run)).contains(reason);
    }

    private static String body(RunRecord run) {
        String html = Results.html(run, "runs/x");
        return html.substring(html.indexOf("<body>"), html.indexOf("</main>"));
    }

    private static RunRecord inLockStep(RunRecord run) {
        return new RunRecord(INFO, run.history(), List.of(), run.result(), List.of(), List.of());
    }

    private static Result rejecting(ReferenceEvidence evidence) {
        Failure failure = new Failure("store", LOST, null, "", 1, "lost", List.of(), null, false, evidence, null);
        return Results.of(
                SampleRuns.invalid(300).result(), List.of(Results.finding("id", Status.NEW, "", List.of(failure))));
    }

    private static ReferenceComparison comparison(List<Finding> old, List<Finding> undecided) {
        return new ReferenceComparison(
                new ReferenceComparison.Build("etcd", "", false, "base/etcd"),
                9,
                old.size(),
                0,
                undecided.size(),
                old,
                undecided);
    }

    private RunDirectory store(ChangeReport report) throws IOException {
        RunDirectory directory = RunStore.at(runs).create(INFO);
        RunFile.COMPARISON.write(directory.path(), comparison(List.of(LISTED), List.of()));
        RunFile.CHANGE.write(directory.path(), report);
        return directory;
    }
}
