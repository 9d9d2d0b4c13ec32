package io.schism.cli.internal.check;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/**
 * Checks the history of a completed run again. The verdict cannot be valid if the history file has since lost
 * operations, or if the original violation is no longer found.
 *
 * @param checker checks the history
 * @param original the run's original result
 * @param sameGuarantees whether the checker checks the same guarantees as the original run
 * @param recordedLines the number of client operations that the run recorded; 0 if that is unknown
 */
record RecheckedRun(Checker checker, CheckResult original, boolean sameGuarantees, long recordedLines)
        implements StreamedRecording.Wrapper {
    /** The name of the comparison with the original result. */
    static final String HISTORY = "history";

    @Override
    public String name() {
        return checker.name();
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        return compared(
                checker.check(history, budget),
                history.operations().stream().filter(Operation::ofClient).count());
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        IncrementalCheck check = StreamedRecording.start(checker, budget, archive);
        LongAdder lines = new LongAdder();
        return IncrementalCheck.decidedAtEnd(
                operation -> {
                    lines.add(operation.ofClient() ? 1 : 0);
                    check.accept(operation);
                },
                () -> compared(check.finish(), lines.sum()));
    }

    /** Compares the new result with the original, given the number of client operations in the history. */
    private CheckResult compared(CheckResult now, long lines) {

        boolean violated = original.verdict() == Verdict.INVALID;
        String found = violated ? "the run was invalid (" + original.reason() + ")" : "";
        Optional<String> lost = lost(lines);
        if (lost.isPresent()) {
            return withUnknown(now, lost.get() + (violated ? "; " + found : ""));
        }
        return violated && sameGuarantees && now.verdict() != Verdict.INVALID
                ? withUnknown(
                        now, found + ", but the violation is no longer found; history.jsonl or the checker has changed")
                : now;
    }

    private CheckResult withUnknown(CheckResult now, String reason) {
        List<CheckResult> parts = new ArrayList<>(List.of(CheckResult.unknown(HISTORY, reason)));
        parts.addAll(now.parts().isEmpty() ? List.of(now) : now.parts());
        return CheckResult.compose(name(), parts);
    }

    /** Describes how much of the history is missing, if any is known to be. */
    private Optional<String> lost(long left) {
        return left >= recordedLines
                ? Optional.empty()
                : Optional.of(String.format(
                        Locale.ROOT, "history.jsonl is truncated: %,d of %,d lines remain", left, recordedLines));
    }
}
