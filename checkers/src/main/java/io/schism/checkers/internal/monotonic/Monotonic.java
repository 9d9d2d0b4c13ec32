package io.schism.checkers.internal.monotonic;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.PairedCheck;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.OperationPair;
import java.util.HashMap;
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
 * before the later call was invoked. Incremental; retains the highest observation of each key, or of each key and
 * process. Ignores the budget.
 */
public final class Monotonic implements IncrementalChecker {
    private static final Anomaly NON_MONOTONIC_READ = Anomaly.of("non-monotonic-read");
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
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new Check();
    }

    private final class Check extends PairedCheck {
        private final Map<Series, OperationPair> highest = new HashMap<>();
        private final Map<Integer, @Nullable OperationPair> highestAtInvocation = new HashMap<>();
        private long observations;

        Check() {
            super(new ViolationCollector(NAME));
        }

        @Override
        protected void step(Operation operation, OperationPair call) {
            Series series = new Series(operation.key(), scope == Scope.SESSION ? operation.process() : -1);
            if (operation.type() == Operation.Type.INVOKE) {
                highestAtInvocation.put(operation.process(), highest.get(series));
                return;
            }
            OperationPair before = highestAtInvocation.remove(operation.process());
            if (operation.type() != Operation.Type.OK
                    || !(operation.value() instanceof Long value)
                    || value.equals(call.invocation().value())) {
                return;
            }
            observations++;
            if (before != null && value < valueOf(before)) {
                reportDecrease(before, call);
            }
            highest.merge(series, call, (top, next) -> value > valueOf(top) ? next : top);
        }

        private void reportDecrease(OperationPair before, OperationPair after) {
            Operation higher = before.response();
            Operation lower = after.response();
            findings.add(
                    NON_MONOTONIC_READ,
                    "Non-monotonic read: " + lower.f() + " " + lower.origin() + " returned " + lower.value()
                            + Formats.at(lower.time()) + ", but " + higher.f() + " " + higher.origin()
                            + " had already returned " + higher.value() + Formats.at(higher.time()),
                    List.of(before.invocation(), higher, after.invocation(), lower),
                    Map.of("higher", valueOf(before), "lower", valueOf(after)));
        }

        @Override
        protected CheckResult result() {
            record Details(long observations, long regressions) {}
            findings.guarantee("monotonic-reads").checked(observations);
            return findings.result(
                    new Details(observations, findings.count(NON_MONOTONIC_READ)),
                    observations == 0 ? "no ok operation returned an integer" : null,
                    "no value decreased in " + Formats.count(observations, "observation"));
        }
    }

    private static long valueOf(OperationPair call) {
        return call.response().value() instanceof Long value ? value : Long.MIN_VALUE;
    }

    private record Series(@Nullable Object key, int process) {}
}
