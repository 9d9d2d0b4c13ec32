package io.schism.results.spi;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.results.spi.report.ConsoleSummary;
import io.schism.results.spi.report.Report;
import io.schism.results.spi.result.Attribution;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.MeasuredLimits;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.store.CheckerList;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.BugLabel;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Makes results to store and render. It stands in for the {@code Judge}, which is in a module above this one. */
public final class Results {
    private static final TestTarget TARGET = TestTarget.ofHistory("history.jsonl");

    private Results() {}

    public static Result of(RunRecord run) {
        return of(Objects.requireNonNullElse(
                run.result(), CheckResult.unknown("run", "the run ended before its history was checked")));
    }

    public static Result of(CheckResult checks) {
        return of(Observed.of(checks));
    }

    public static Result of(Observed run) {
        return of(
                run,
                run.failures().stream()
                        .map(failure -> finding("", Status.NEW, "", List.of(failure)))
                        .toList());
    }

    public static Result of(CheckResult checks, List<Finding> findings) {
        return of(Observed.of(checks), findings);
    }

    public static Result of(Observed run, List<Finding> findings) {
        return of(run, findings, Attribution.of(run.failures()));
    }

    public static Result labeled(CheckResult checks, BugLabel label) {
        Result plain = of(checks);
        return of(
                plain.observed(),
                plain.findings(),
                new Attribution(Failure.in(checks), Optional.of(label), Optional.empty()));
    }

    private static Result of(Observed run, List<Finding> findings, Attribution attribution) {
        boolean complete = findings.stream().allMatch(Finding::passes)
                && CheckerList.of(run).stream().noneMatch(part -> part.verdict() == Verdict.UNKNOWN);
        Verdict verdict = findings.stream().anyMatch(finding -> finding.status() == Status.NEW)
                ? Verdict.INVALID
                : complete ? Verdict.VALID : Verdict.UNKNOWN;
        Assessment.Result whole = new Assessment.Result(verdict, "as a whole");
        Assessment.Result limits = new Assessment.Result(
                verdict, run.limits().map(MeasuredLimits::summary).orElse(""));
        return new Result(
                verdict,
                verdict == Verdict.VALID && !findings.isEmpty(),
                run.failed() ? Verdict.INVALID : verdict,
                run.describe(),
                new Assessment(whole, limits, whole),
                findings.stream().sorted(Finding.WORST_FIRST).toList(),
                run.scope(),
                run,
                attribution);
    }

    public static String html(RunRecord run, String directory) {
        return Report.html(run, of(run), directory);
    }

    public static String summary(RunRecord run, String directory, boolean colours) {
        return ConsoleSummary.of(run, of(run), directory, colours);
    }

    public static Finding finding(String id, Status status, String reason, List<Failure> failures) {
        return Finding.of(id, TARGET, status, reason, failures, false);
    }
}
