package io.schism.checkers.monotonic;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Formats;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a value that should only increase, such as a counter, is never observed to decrease.
 *
 * <p>Operations may have any name. Each {@code ok} completion with an integer value is an observation, such as a
 * {@code read}, an {@code inc} that returns the new value, or a revision. A completion that repeats the value of its
 * invocation, as a write does, is ignored, and so are {@code info} and {@code fail} completions. Each key is checked
 * separately.
 *
 * <p>The anomaly is {@code non-monotonic-read}: a call returned a lower value than an earlier call, which had completed
 * before the later call was invoked. Runs in one pass and ignores the budget.
 */
public final class Monotonic implements Checker {
    private static final String NAME = "monotonic";

    private final Scope scope;

    /** Creates a checker that compares the observations within this scope. */
    public Monotonic(Scope scope) {
        this.scope = scope;
    }

    /** The set of observations that are compared with each other. */
    public enum Scope {
        /** Compares observations of the same process (monotonic reads). */
        SESSION,
        /** Compares the observations of all processes, in real-time order. */
        REALTIME
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        ViolationCollector findings = new ViolationCollector(NAME);
        Map<Series, Integer> highest = new HashMap<>();
        Map<Integer, Integer> highestAtInvocation = new HashMap<>();
        long observations = 0;
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            if (!operation.ofClient()) {
                continue;
            }
            Series series = new Series(operation.key(), scope == Scope.SESSION ? operation.process() : -1);
            if (operation.type() == Operation.Type.INVOKE) {
                highestAtInvocation.put(operation.process(), highest.getOrDefault(series, History.NONE));
                continue;
            }
            Integer before = highestAtInvocation.remove(operation.process());
            boolean argument = operation.value() != null
                    && operation.value().equals(history.get(history.pairOf(i)).value());
            if (operation.type() != Operation.Type.OK || argument || !(operation.value() instanceof Long value)) {
                continue;
            }
            observations++;
            if (before != null && before != History.NONE && value < valueAt(history, before)) {
                reportDecrease(history, before, i, findings);
            }
            Integer top = highest.get(series);
            if (top == null || value > valueAt(history, top)) {
                highest.put(series, i);
            }
        }
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("observations", observations);
        details.put("regressions", findings.count("non-monotonic-read"));
        return findings.result(
                details,
                observations == 0 ? "no ok operation returned an integer" : null,
                "no value decreased in " + Formats.count(observations, "observation"));
    }

    private static long valueAt(History history, int index) {
        return history.get(index).value() instanceof Long value ? value : Long.MIN_VALUE;
    }

    private static void reportDecrease(History history, int before, int after, ViolationCollector findings) {
        Operation higher = history.get(before);
        Operation lower = history.get(after);
        findings.add(
                "non-monotonic-read",
                "Non-monotonic read: " + lower.f() + " " + lower.origin() + " returned " + lower.value()
                        + Formats.at(lower.time()) + ", but " + higher.f() + " " + higher.origin()
                        + " had already returned " + higher.value() + Formats.at(higher.time()),
                List.of(history.get(history.pairOf(before)), higher, history.get(history.pairOf(after)), lower),
                Map.of("higher", valueAt(history, before), "lower", valueAt(history, after)));
    }

    private record Series(@Nullable Object key, int process) {}
}
