package io.schism.harness.commands.check;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks the history of a completed run again. The verdict cannot be valid if the history file has since lost
 * operations, or if the original violation is no longer found.
 *
 * @param checker checks the history
 * @param original the run's original result
 * @param sameGuarantees whether the checker checks the same guarantees as the original run
 */
record RecheckedRun(Checker checker, CheckResult original, boolean sameGuarantees) implements Checker {
    @Override
    public String name() {
        return checker.name();
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        CheckResult now = checker.check(history, budget);
        if (now.verdict() == Verdict.INVALID) {
            return now;
        }
        boolean violated = original.verdict() == Verdict.INVALID;
        String found = violated ? "the run was invalid (" + original.reason() + ")" : "";
        Optional<String> lost = lost(history);
        if (lost.isPresent()) {
            return withUnknown(now, lost.get() + (violated ? "; " + found : ""));
        }
        return violated && sameGuarantees
                ? withUnknown(
                        now, found + ", but the violation is no longer found; history.jsonl or the checker has changed")
                : now;
    }

    private CheckResult withUnknown(CheckResult now, String reason) {
        List<CheckResult> parts = new ArrayList<>(List.of(CheckResult.unknown("history", reason)));
        parts.addAll(now.parts().isEmpty() ? List.of(now) : now.parts());
        return CheckResult.compose(name(), parts);
    }

    /**
     * Describes how much of the history is missing according to the run's statistics. Empty if the history is complete
     * or there are no statistics.
     */
    private Optional<String> lost(History history) {
        Map<?, ?> statistics = original.parts().stream()
                .filter(part -> part.checker().equals("statistics"))
                .<Map<?, ?>>map(CheckResult::details)
                .findFirst()
                .orElse(Map.of());
        long lines = lines(statistics);
        long left = history.operations().stream().filter(Operation::ofClient).count();
        return left >= lines
                ? Optional.empty()
                : Optional.of(
                        String.format(Locale.ROOT, "history.jsonl is truncated: %,d of %,d lines remain", left, lines));
    }

    /**
     * Returns the expected number of history lines: one per invocation and one per completion. Sums the counts per
     * function, because the totals exclude bookkeeping operations such as watch polls.
     */
    private static long lines(Map<?, ?> statistics) {
        long lines = 0;
        if (statistics.get("byF") instanceof Map<?, ?> byName) {
            for (Object each : byName.values()) {
                if (each instanceof Map<?, ?> outcomes) {
                    long completed =
                            number(outcomes.get("ok")) + number(outcomes.get("fail")) + number(outcomes.get("info"));
                    lines += 2 * completed + number(outcomes.get("open"));
                }
            }
        }
        return lines;
    }

    private static long number(@Nullable Object value) {
        return value instanceof Long number ? number : 0;
    }
}
