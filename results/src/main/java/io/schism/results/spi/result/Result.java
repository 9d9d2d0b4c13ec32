package io.schism.results.spi.result;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.RunVerdict;
import io.schism.results.spi.verdict.Status;
import java.util.List;
import java.util.Optional;

/**
 * How a run, a search, a campaign or a tuning ended. Only the {@code Judge} and the readers of stored files make one.
 * Every output starts with its {@link Opening}. Immutable.
 *
 * @param accepted whether it is valid although there are findings
 * @param reason the reason for the verdict, in one line
 * @param assessment the three results of which the verdict is the worst
 * @param findings in the order of {@link Finding#WORST_FIRST}; those of equal rank keep their order
 * @param observed what the verdict rests on, apart from the findings
 * @param attribution what explains the failures of a run; of anything else, only the failures
 */
public record Result(
        Verdict verdict,
        boolean accepted,
        String reason,
        Assessment assessment,
        List<Finding> findings,
        Observed observed,
        Attribution attribution) {
    public Result {
        findings = findings.stream().sorted(Finding.WORST_FIRST).toList();
    }

    /** Returns the result of one run. */
    public static Result of(RunVerdict run) {
        TestTarget target = new TestTarget("", "", "", false);
        List<Finding> findings = run.decisions().isEmpty()
                ? run.failures().stream()
                        .map(failure -> new Finding(
                                "",
                                target,
                                Status.NEW,
                                Finding.harmOf(failure, run.result()),
                                List.of(failure),
                                Optional.empty()))
                        .toList()
                : run.decisions().stream()
                        .map(decision -> Finding.of(decision, target, Finding.harmOf(decision.failure(), run.result())))
                        .toList();
        return new Result(
                run.verdict(),
                run.verdict() == Verdict.VALID && !findings.isEmpty(),
                run.reason(),
                run.assessment(),
                findings,
                Observed.of(Observed.NO_CHECKS).withScope(RunScope.of(run.result())),
                Attribution.of(run.failures()));
    }

    /** Returns the combined result of the checkers, which ignores the baseline and the reference. */
    public CheckResult checks() {
        return observed.checks();
    }

    /** Returns what was checked, and what was left out. */
    public Scope scope() {
        return observed.scope();
    }

    /** Returns the findings that have an id and a status. Until a baseline is applied, a run's have neither. */
    public List<Finding> decided() {
        return findings.stream().filter(finding -> !finding.id().isEmpty()).toList();
    }

    /** Returns the findings that are accepted or old. */
    public List<Finding> passing() {
        return findings.stream().filter(Finding::passes).toList();
    }

    /** Returns the {@link #decided} findings that are new, followed by the undecided ones. */
    public List<Finding> rejected() {
        return decided().stream().filter(finding -> !finding.passes()).toList();
    }

    /** Returns the id of the verdict, or {@code accepted}. */
    public String status() {
        return accepted ? "accepted" : verdict.id();
    }

    /** Returns what follows the status, such as {@code without disk faults}; may be empty. */
    public String qualifier() {
        // A violation stands whatever else was checked.
        return verdict == Verdict.INVALID ? "" : ScopeText.without(scope());
    }
}
