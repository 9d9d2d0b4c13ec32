package io.schism.results.spi.result;

import io.schism.checkers.Verdict;
import io.schism.results.spi.verdict.RunVerdict;
import io.schism.results.spi.verdict.Status;
import java.util.List;
import java.util.Optional;

/**
 * How a run, a search, a campaign or a tuning ended. Every output starts with its {@link Opening}. Immutable.
 *
 * @param verdict never valid if the scope has an {@linkplain Scope#obstacle obstacle}
 * @param reason the reason for the verdict, in one line
 * @param findings in the order of {@link Finding#WORST_FIRST}; those of equal rank keep their order
 * @param accepted whether a valid verdict is called {@code accepted}
 */
public record Result(Verdict verdict, String reason, List<Finding> findings, Scope scope, boolean accepted) {
    public Result {
        findings = findings.stream().sorted(Finding.WORST_FIRST).toList();
        Optional<ScopeItem> obstacle = scope.obstacle();
        if (verdict == Verdict.VALID && obstacle.isPresent()) {
            verdict = Verdict.UNKNOWN;
            reason = ScopeText.obstacle(obstacle.get());
        }
    }

    /** Creates a result that is called {@code accepted} if it is valid although there are findings. */
    public Result(Verdict verdict, String reason, List<Finding> findings, Scope scope) {
        this(verdict, reason, findings, scope, !findings.isEmpty());
    }

    /** Returns the result of one run. Failures that have not been decided count as new, and have no id. */
    public static Result of(RunVerdict run, TestTarget target) {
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
        return new Result(run.verdict(), run.reason(), findings, RunScope.of(run.result()));
    }

    /** Returns the result of one run for its own outputs, which name the target themselves. */
    public static Result of(RunVerdict run) {
        return of(run, new TestTarget("", "", "", false));
    }

    /** Returns the id of the verdict, or {@code accepted}. */
    public String status() {
        return verdict == Verdict.VALID && accepted ? "accepted" : verdict.id();
    }

    /** Returns what follows the status, such as {@code without disk faults}; may be empty. */
    public String qualifier() {
        // A violation stands whatever else was checked.
        return verdict == Verdict.INVALID ? "" : ScopeText.without(scope);
    }
}
