package io.schism.checkers.spi.check;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import java.util.List;
import java.util.stream.Stream;

/**
 * Combines several checkers; the worst verdict wins. A checker that throws yields unknown and does not affect the
 * others. If the harness failed, or a destructive fault was only partially injected, only the operations before that
 * event are checked. A failed assertion of a client adds an invalid result. Immutable.
 *
 * @param name the name of the combined result
 * @param checkers the checkers to run on the history, which need not be incremental
 * @param findings results that do not come from checking the history, such as an unverified fault; a checker's result
 *     replaces a finding with the same name
 * @see CombinedCheck
 */
public record CombinedChecker(String name, List<Checker> checkers, List<CheckResult> findings)
        implements IncrementalChecker {

    public CombinedChecker {
        checkers = List.copyOf(checkers);
        findings = List.copyOf(findings);
    }

    @Override
    public CombinedCheck start(Budget budget, HistoryArchive archive) {
        return new CombinedCheck(this, budget, archive);
    }

    @Override
    public CheckResult check(History fullHistory, Budget budget) {
        long cutoff = fullHistory.operations().stream()
                .mapToLong(CombinedCheck::cutoffOf)
                .min()
                .orElse(CombinedCheck.NO_CUTOFF);
        History history = cutoff == CombinedCheck.NO_CUTOFF
                ? fullHistory
                : CombinedCheck.before(fullHistory.operations(), cutoff);
        FailedAssertions assertions = new FailedAssertions();
        history.operations().forEach(assertions::accept);
        List<CheckResult> results = Stream.concat(
                        checkers.stream().map(checker -> checkSafely(checker, history, budget)),
                        assertions.result().stream())
                .toList();
        return CombinedCheck.combine(
                this,
                results,
                List.of(),
                cutoff,
                cutoff == CombinedCheck.NO_CUTOFF ? 0 : fullHistory.invocations() - history.invocations());
    }

    /** Runs a checker and converts a crash to an unknown result that names the cause. */
    public static CheckResult checkSafely(Checker checker, History history, Budget budget) {
        return CombinedCheck.safely(checker, () -> checker.check(history, budget));
    }
}
