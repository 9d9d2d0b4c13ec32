package io.schism.checkers.linear;

import io.schism.checkers.internal.model.CounterAction;
import io.schism.checkers.linear.CounterSearch.Witness;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a counter. With arbitrary amounts that includes the subset-sum problem, so the monitor bounds the first failing
 * completion from both sides, and the general {@link Search} decides what it leaves.
 *
 * <p>The upper bound starts at the first total that is {@linkplain CounterCalls#firstOutOfBounds out of bounds}. The
 * lower bound is how far a {@linkplain CounterSearch#extend narrow search} has linearized the calls. Each time that it
 * is stuck, it goes back twice as far and becomes twice as wide, and a {@linkplain CounterSearch#refute refutation} of
 * the same calls tries to lower the upper bound. If all adds are equal, the bounds meet. Single use; not thread-safe.
 */
final class CounterMonitor {
    /** The number of completions between two witnesses to which the search can go back. */
    private static final int STRIDE = 16;

    private static final int ATTEMPTS = 8;

    /** The attempts that are spent on whether a known failure is the first. */
    private static final int ATTEMPTS_TO_LOCATE = 6;

    /** The fraction of the remaining time that these may use, so that enough is left for the evidence. */
    private static final double TIME_TO_LOCATE = 0.25;

    private static final int FIRST_WIDTH = 4;
    private static final long FIRST_STEPS_TO_REFUTE = 1 << 19;

    /** A bound on the sum of all amounts that keeps totals and their differences from overflowing. */
    private static final double MAX_SUM = 0x1p60;

    private record Checkpoint(Witness witness, int attempt) {}

    private final CounterCalls calls;
    private final IndeterminateAdds adds;
    private BudgetMeter meter;

    // Ranks: the history is linearizable before the completion of the first, and not with that of the second, if any.
    private int verified;
    private int failing;

    private CounterMonitor(Calls calls, long initial, BudgetMeter meter) {
        this.calls = new CounterCalls(calls, initial);
        this.adds = new IndeterminateAdds(calls);
        this.failing = this.calls.firstOutOfBounds(adds, meter);
        this.meter = failing < this.calls.size ? meter.share(TIME_TO_LOCATE) : meter;
    }

    /** Returns the result, or null if this algorithm does not apply and the general search must decide. */
    static @Nullable SearchResult check(Calls calls, Object initial, BudgetMeter meter) {
        if (!(initial instanceof Long total) || !calls.actions().stream().allMatch(CounterAction.class::isInstance)) {
            return null;
        }
        double sum = IntStream.range(0, calls.size())
                .mapToDouble(call -> Math.abs((double) ((CounterAction) calls.actionOf(call)).amount()))
                .sum();
        return sum + Math.abs((double) total) < MAX_SUM ? new CounterMonitor(calls, total, meter).decide(calls) : null;
    }

    private @Nullable SearchResult decide(Calls original) {
        try {
            narrowBounds();
        } catch (BudgetExceededException e) {
            if (failing == calls.size) {
                throw e;
            }
        }
        if (failing == calls.size) {
            return verified < failing ? null : SearchResult.valid(original.size());
        }
        return verified < failing
                ? SearchResult.invalidBecauseOf(original, original.returnedAt(calls.returned[failing]))
                : SearchResult.invalid(calls.returned[failing], List.of(), 0);
    }

    private void narrowBounds() {
        List<Checkpoint> past = new ArrayList<>(List.of(new Checkpoint(Witness.initial(calls, adds.whole()), 0)));
        int attempt = 0;
        int stuck = 0;
        while (verified < failing) {
            Witness start = past.getLast().witness;
            int goal = Math.min(start.reached() + STRIDE, failing);
            Witness next = CounterSearch.extend(calls, start, goal, failing, FIRST_WIDTH << attempt, attempt, meter);
            verified = Math.max(verified, next.reached());
            if (!next.configurations().isEmpty()) {
                past.add(new Checkpoint(next, attempt));
                if (past.size() > 2 << ATTEMPTS) {
                    past.subList(0, 1 << ATTEMPTS).clear();
                }
                attempt = next.reached() > stuck + STRIDE ? Math.max(0, attempt - 1) : attempt;
                continue;
            }
            stuck = verified;
            boolean last = attempt >= (failing == calls.size ? ATTEMPTS : ATTEMPTS_TO_LOCATE);
            int from = Math.max(0, stuck - (STRIDE << attempt));
            // A wider search usually passes, and costs less than a refutation.
            long steps = FIRST_STEPS_TO_REFUTE << attempt;
            boolean refuted = attempt > 2 && (refutes(from, steps) || (last && from > 0 && refutes(0, steps)));
            if (last && !refuted) {
                return;
            }
            attempt = refuted ? 1 : attempt + 1;
            // What a search of at least this width has found stays, unless it rests on a total that no longer counts.
            while (past.size() > 1
                    && past.getLast().witness.reached() > (refuted ? stuck - 2 * STRIDE : from)
                    && (refuted || past.getLast().attempt < attempt)) {
                past.removeLast();
            }
        }
    }

    /** Lowers the upper bound as far as the totals from a rank on allow, and returns whether they do. */
    private boolean refutes(int from, long steps) {
        int known = failing;
        failing = CounterSearch.refute(
                calls, adds.divisible(), from, Math.min(verified + STRIDE, failing), failing, steps, meter);
        if (failing == known) {
            return false;
        }
        meter = known == calls.size ? meter.share(TIME_TO_LOCATE) : meter;
        for (int low = verified; low < failing; ) {
            int end = (low + failing) / 2 + 1;
            int found = CounterSearch.refute(calls, adds.divisible(), from, end, end, steps, meter);
            if (found < end) {
                failing = found;
            } else {
                low = end;
            }
        }
        return true;
    }
}
