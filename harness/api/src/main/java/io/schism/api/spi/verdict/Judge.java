package io.schism.api.spi.verdict;

import static io.schism.checkers.Verdict.INVALID;
import static io.schism.checkers.Verdict.UNKNOWN;
import static io.schism.checkers.Verdict.VALID;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.results.spi.result.Attribution;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.MeasuredLimits;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeText;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the verdict of a run, a search, a state machine, the lab and a campaign. Its methods are pure. The verdict is
 * the worst of three results:
 *
 * <ul>
 *   <li><b>Safety</b> is invalid if a violation is new.
 *   <li><b>The limits</b> are invalid if one is exceeded, unless that is accepted or old.
 *   <li><b>Completeness</b> is unknown if a finding is undecided, an accepted one may hide another, there is a problem,
 *       a checker could not decide, or the scope has an obstacle.
 * </ul>
 *
 * A valid result that has findings is <em>accepted</em>.
 */
public final class Judge {
    /** Why a run that an accepted failure has ended is inconclusive. */
    public static final String STOPPED_AT_ACCEPTED =
            "--fail-fast ended the run at a violation that the baseline accepts";

    private Judge() {}

    /** Returns the result of a run to which no baseline and no reference applies. Each failure is a new finding without an id. */
    public static Result run(Observed run, TestTarget target) {
        List<Failure> failures = run.failures();
        return run(
                run,
                Attribution.of(failures),
                failures.stream()
                        .map(failure -> Finding.of("", target, Status.NEW, "", List.of(failure), false))
                        .toList());
    }

    /** Returns the result of a run whose failures have been grouped into findings. */
    public static Result run(Observed run, Attribution attribution, List<Finding> findings) {
        List<Finding> ranked = ranked(findings);
        Assessment results = assess(run, ranked, doubt(ranked, run.failedFast()));
        return result(results.verdict(), reason(run, ranked, results), results, ranked, run, attribution);
    }

    /**
     * Returns the result of what has been gathered from many runs, episodes or cases.
     *
     * @param summary the reason, unless only the scope keeps the result from being valid
     */
    public static Result of(List<Finding> findings, List<Problem> problems, Scope scope, String summary) {
        Observed observed = Observed.of(Observed.NO_CHECKS, problems, false);
        return withScope(assess(observed, findings, Optional.empty()).verdict(), summary, findings, observed, scope);
    }

    /** Returns a result without a scope. Its reason is the worst rejected finding, the first problem, or the default. */
    public static Result of(List<Finding> findings, List<Problem> problems, String ifValid) {
        Optional<String> reason =
                firstRejected(findings).or(() -> problems.stream().findFirst().map(Problem::reason));
        return of(findings, problems, Scope.EMPTY, reason.orElse(ifValid));
    }

    /** The words of a campaign's result, which count its failures where those of a run quote one. */
    public record Reasons(String summary, String safety, String limits, String completeness) {}

    /**
     * Returns a campaign's result: accepted only if it has an old finding, and simply valid if all are in the baseline.
     *
     * @param refused whether it fails without a new finding: no earlier campaign has seen the harm of an old one, or an
     *     upgrade is no-go
     */
    public static Result campaign(
            List<Finding> findings, boolean refused, List<Problem> problems, Scope scope, Reasons reasons) {
        Result whole = of(findings, problems, scope, reasons.summary);
        Assessment parts = whole.assessment();
        Assessment results = new Assessment(
                new Assessment.Result(refused ? INVALID : parts.safety().verdict(), reasons.safety),
                new Assessment.Result(parts.limits().verdict(), reasons.limits),
                new Assessment.Result(parts.completeness().verdict(), reasons.completeness));
        Verdict verdict = results.verdict();
        boolean accepted = verdict == VALID && findings.stream().anyMatch(finding -> finding.status() == Status.OLD);
        return new Result(
                verdict,
                accepted,
                verdict,
                reasons.summary,
                results,
                whole.findings(),
                whole.scope(),
                whole.observed(),
                whole.attribution());
    }

    /**
     * Returns the result of advice, whose verdict comes from the user's requirements and not from its findings. The
     * scope can still make it unknown.
     */
    public static Result ofAdvice(Verdict verdict, String summary, List<Finding> findings, Scope scope) {
        return withScope(verdict, summary, findings, Observed.of(Observed.NO_CHECKS), scope);
    }

    /** Returns the verdict of what has no findings and no reason, such as a run so far. A failure outranks any doubt. */
    public static Verdict verdict(boolean failed, boolean inDoubt) {
        return failed ? INVALID : inDoubt ? UNKNOWN : VALID;
    }

    private static Result withScope(
            Verdict verdict, String summary, List<Finding> findings, Observed unscoped, Scope scope) {
        Observed observed = unscoped.withScope(scope);
        Optional<String> obstacle =
                scope.obstacle().filter(_ -> verdict == VALID).map(ScopeText::obstacle);
        return result(
                obstacle.isPresent() ? UNKNOWN : verdict,
                obstacle.orElse(summary),
                assess(observed, findings, Optional.empty()),
                ranked(findings),
                observed,
                Attribution.of(findings.stream()
                        .flatMap(finding -> finding.failures().stream())
                        .toList()));
    }

    private static Result result(
            Verdict verdict,
            String reason,
            Assessment results,
            List<Finding> findings,
            Observed observed,
            Attribution attribution) {
        boolean accepted = verdict == VALID && !findings.isEmpty();
        Verdict withoutBaseline = observed.failed() ? INVALID : verdict;
        return new Result(
                verdict, accepted, withoutBaseline, reason, results, findings, observed.scope(), observed, attribution);
    }

    private static Assessment assess(Observed run, List<Finding> findings, Optional<String> doubt) {
        Optional<String> gap = gap(run);
        Assessment.Result completeness = undecided(findings)
                .or(() -> doubt)
                .or(() -> gap)
                .map(reason -> new Assessment.Result(UNKNOWN, reason))
                .orElse(new Assessment.Result(VALID, "the run ended as planned, and every checker decided"));
        var byLimit = findings.stream()
                .collect(Collectors.partitioningBy(finding -> finding.lead().exceedsLimit()));
        return new Assessment(
                safety(run, byLimit.getOrDefault(false, List.of()), completeness.verdict(), gap.isPresent()),
                limits(run, byLimit.getOrDefault(true, List.of())),
                completeness);
    }

    private static Assessment.Result safety(Observed run, List<Finding> violations, Verdict complete, boolean hasGap) {
        if (!violations.isEmpty() && !anyNew(violations)) {
            return new Assessment.Result(
                    complete, allPass(violations) ? "only accepted violations" : "no violation known to be new");
        }
        return Stream.concat(run.checkers().stream(), Stream.of(run.checks()))
                .filter(checker -> checker.verdict() == INVALID)
                .map(CheckResult::reason)
                .findFirst()
                .or(() -> firstRejected(violations))
                .map(reason -> new Assessment.Result(INVALID, reason))
                .orElse(
                        hasGap
                                ? new Assessment.Result(UNKNOWN, "no violation in what could be checked")
                                : new Assessment.Result(VALID, "no violation"));
    }

    private static Assessment.Result limits(Observed run, List<Finding> exceeded) {
        if (allPass(exceeded)) {
            return new Assessment.Result(VALID, "only accepted limits were exceeded");
        }
        String reason = run.limits()
                .map(MeasuredLimits::summary)
                .or(() -> firstRejected(exceeded))
                .orElse("no limits were set");
        if (!exceeded.isEmpty() || !run.exceededLimits().isEmpty()) {
            return new Assessment.Result(INVALID, reason);
        }
        return new Assessment.Result(
                run.limits().filter(MeasuredLimits::unmeasured).isPresent() ? UNKNOWN : VALID, reason);
    }

    /** Returns why a run has not tested or decided all that it was to, whatever the status of its failures. */
    public static Optional<String> gap(Observed run) {
        return run.firstUndecided(checker -> checker.checker() + ": " + checker.reason())
                .or(() -> run.scope().obstacle().map(item -> Scope.NAME + ": " + ScopeText.obstacle(item)))
                .or(() -> run.unwritten().map(Problem::describe))
                .or(() -> run.checkers().stream()
                        .filter(checker -> checker.verdict() == INVALID)
                        .flatMap(checker -> Observed.unchecked(checker)
                                .map(what -> checker.checker() + ": part of the history could not be checked: " + what))
                        .findFirst());
    }

    private static Optional<String> undecided(List<Finding> findings) {
        return first(
                findings.stream().filter(finding -> finding.status() == Status.UNDECIDED),
                finding -> "undecided whether " + nameOf(finding.lead()) + " is old or new: " + finding.reason());
    }

    /** Leaves out the checker, whose name would read as a part of the sentence. */
    private static String nameOf(Failure failure) {
        return failure.kind().isEmpty() ? "the failure of " + failure.checker() : failure.kind();
    }

    /**
     * Returns why the accepted or old findings of a run may hide a new one; empty if they cannot.
     *
     * @param failedFast whether {@code --fail-fast} ended the run, which then has not looked for others
     */
    public static Optional<String> doubt(List<Finding> findings, boolean failedFast) {
        if (failedFast && allPass(findings)) {
            return Optional.of(STOPPED_AT_ACCEPTED);
        }
        Stream<Finding> unexamined = findings.stream()
                .filter(finding -> finding.passes() && finding.lead().unexamined());
        // Nothing proves that the anomalies after a divergence follow from it, so no entry and no trials cover them.
        Stream<Finding> followed = findings.stream()
                .filter(finding -> finding.hasConsequences() && allPass(findings))
                .filter(finding -> finding.status() == Status.ACCEPTED
                        || finding.lead().comparison() instanceof ReferenceEvidence.Sampled);
        return first(
                        unexamined,
                        rest -> Formats.count(rest.failure().count(), "violation")
                                + " could not be compared with the known bugs; raise --check-budget, or use shorter runs")
                .or(() -> first(
                        followed,
                        root -> "the anomalies that followed the "
                                + root.status().id() + " " + root.lead().anomaly()
                                + " are unchecked, and may hide another bug"));
    }

    /** Returns the reason for the verdict of a run, which describes the first of its ranked findings. */
    private static String reason(Observed run, List<Finding> findings, Assessment results) {
        String observed = run.describe();
        if (findings.stream().allMatch(finding -> finding.id().isEmpty())) {
            return observed;
        }
        if (anyNew(findings)) {
            String lead = findings.getFirst().lead().message();
            // The checkers' reason describes their first failure, and may add its extent.
            boolean described =
                    findings.size() == 1 || (findings.stream().noneMatch(Finding::passes) && observed.contains(lead));
            return described ? observed : lead;
        }
        Assessment.Result completeness = results.completeness();
        if (!allPass(findings)) {
            return firstRejected(findings).orElseThrow() + " (" + completeness.reason() + ")";
        }
        if (findings.stream().allMatch(finding -> finding.lead().comparison() instanceof ReferenceEvidence.OfLibrary)) {
            return "only the Raft library failed, not the application" + caveat(completeness);
        }
        if (findings.stream().anyMatch(finding -> finding.status() == Status.OLD)) {
            return observed + (completeness.reason().contains(observed) ? "" : caveat(completeness));
        }
        return "the baseline accepts every failure: "
                + findings.stream()
                        .map(finding -> finding.id() + " ("
                                + Formats.count(finding.failure().count(), "violation") + ")")
                        .collect(Collectors.joining(", "))
                + caveat(completeness) + caveat(results.limits());
    }

    private static String caveat(Assessment.Result result) {
        return result.verdict() == VALID ? "" : "; but " + result.reason();
    }

    private static List<Finding> ranked(List<Finding> findings) {
        return findings.stream().sorted(Finding.WORST_FIRST).toList();
    }

    private static Optional<String> firstRejected(List<Finding> findings) {
        return findings.stream()
                .filter(finding -> !finding.passes())
                .min(Finding.WORST_FIRST)
                .map(finding -> finding.lead().message());
    }

    private static Optional<String> first(Stream<Finding> findings, Function<Finding, String> describe) {
        return findings.findFirst().map(describe);
    }

    private static boolean anyNew(List<Finding> findings) {
        return findings.stream().anyMatch(finding -> finding.status() == Status.NEW);
    }

    /** Returns whether there are findings, and each is accepted or old. */
    private static boolean allPass(List<Finding> findings) {
        return !findings.isEmpty() && findings.stream().allMatch(Finding::passes);
    }
}
