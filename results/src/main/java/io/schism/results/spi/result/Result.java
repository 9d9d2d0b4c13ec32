package io.schism.results.spi.result;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.results.spi.verdict.Assessment;
import java.util.List;

/**
 * How a run, a search, a campaign or a tuning ended. Only the {@code Judge} makes one.
 * Every output starts with its {@link Opening}. Immutable.
 *
 * @param accepted whether it is valid although there are findings
 * @param withoutBaseline the verdict of a run if its accepted and old failures count
 * @param reason the reason for the verdict, in one line
 * @param assessment the three results of which the verdict is the worst
 * @param findings in the order of {@link Finding#WORST_FIRST}; those of equal rank keep their order
 * @param scope what was checked, and what was left out
 * @param observed what the verdict rests on, apart from the findings
 * @param attribution what explains the failures of a run; of anything else, only the failures
 */
public record Result(
        Verdict verdict,
        boolean accepted,
        Verdict withoutBaseline,
        String reason,
        Assessment assessment,
        List<Finding> findings,
        Scope scope,
        Observed observed,
        Attribution attribution) {
    public Result {
        findings = List.copyOf(findings);
    }

    /** Returns the combined result of the checkers, which ignores the baseline and the reference. */
    public CheckResult checks() {
        return observed.checks();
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
