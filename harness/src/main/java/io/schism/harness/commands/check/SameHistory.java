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
 * Judges the history of a run again that had come to a verdict. A history that has lost operations since, or does not show the violation that was found in it,
 * keeps the run from being valid.
 *
 * @param checker judges the history
 * @param before the verdict that the run came to
 * @param samePromise whether the checker judges the same as then
 */
record SameHistory(Checker checker, CheckResult before, boolean samePromise) implements Checker {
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
        boolean violated = before.verdict() == Verdict.INVALID;
        String found = violated ? "the run was invalid (" + before.reason() + ")" : "";
        Optional<String> lost = lost(history);
        if (lost.isPresent()) {
            return doubt(now, lost.get() + (violated ? "; " + found : ""));
        }
        return violated && samePromise
                ? doubt(
                        now,
                        found
                                + ", but its history does not show that any more; history.jsonl was changed, or the checker")
                : now;
    }

    private CheckResult doubt(CheckResult now, String reason) {
        List<CheckResult> parts = new ArrayList<>(List.of(CheckResult.unknown("history", reason)));
        parts.addAll(now.parts().isEmpty() ? List.of(now) : now.parts());
        return CheckResult.compose(name(), parts);
    }

    /** How much of the history is gone, by what the run counted; empty when nothing is, or the run counted nothing. */
    private Optional<String> lost(History history) {
        Map<?, ?> counted = before.parts().stream()
                .filter(part -> part.checker().equals("statistics"))
                .<Map<?, ?>>map(CheckResult::details)
                .findFirst()
                .orElse(Map.of());
        long lines = lines(counted);
        long left = history.operations().stream().filter(Operation::ofClient).count();
        return left >= lines
                ? Optional.empty()
                : Optional.of(String.format(
                        Locale.ROOT, "history.jsonl was cut off: %,d of its %,d lines are there", left, lines));
    }

    /** Counts one line per invocation and one per completion. The totals cannot be used: they exclude bookkeeping. */
    private static long lines(Map<?, ?> counted) {
        long lines = 0;
        if (counted.get("byF") instanceof Map<?, ?> byName) {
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

    private static long number(@Nullable Object given) {
        return given instanceof Long number ? number : 0;
    }
}
