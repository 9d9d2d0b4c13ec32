package io.schism.checkers.linear;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides the calls on one key with algorithms that take turns until one has a verdict:
 *
 * <ul>
 *   <li>the exact {@link Search}, which is exponential in the concurrent and the distinct indeterminate calls;
 *   <li>its {@linkplain Indeterminacy#GREEDY greedy variant}, which proves only that calls are valid;
 *   <li>once that has failed, the variant that {@linkplain Indeterminacy#REUSED reuses} indeterminate calls, which
 *       proves only that they are invalid;
 *   <li>a {@link Refutation}, which does the same for short windows, and starts where the greedy search failed.
 * </ul>
 *
 * <p>Turns are measured in {@linkplain Search#effort effort} rather than time, so the result is deterministic. Most
 * keys are decided in the first turn of the exact search. Single use; not thread-safe.
 */
final class Portfolio {
    /** The effort of the greedy search relative to that of the exact one, which is rarely the first to finish. */
    private static final int GREEDY_FACTOR = 4;

    private final Calls calls;
    private final Object initial;
    private final BudgetMeter meter;
    private final Search exact;
    private @Nullable Search greedy;
    private @Nullable Search reusing;

    private Portfolio(Calls calls, Object initial, BudgetMeter meter) {
        this.calls = calls;
        this.initial = initial;
        this.meter = meter;
        this.exact = Search.start(calls, initial, Indeterminacy.EXACT, meter);
    }

    /**
     * Returns whether the calls are linearizable.
     *
     * @throws BudgetExceededException if no algorithm decides; the message says how far the calls were verified
     */
    static SearchResult decide(Calls calls, Object initial, Thresholds thresholds, BudgetMeter meter) {
        Portfolio portfolio = new Portfolio(UnobservedCalls.drop(calls), initial, meter);
        try {
            return portfolio.takeTurns(thresholds.firstTurn());
        } catch (BudgetExceededException e) {
            throw new BudgetExceededException(e.getMessage() + " (" + portfolio.describeProgress() + ")");
        }
    }

    private SearchResult takeTurns(Thresholds.Effort firstTurn) {
        Refutation refutation = new Refutation(calls, meter);
        boolean greedyFailed = false;
        for (long effort = firstTurn.forCalls(calls.size()); ; effort *= 2) {
            SearchResult result = exact.advance(Calls.NEVER, effort);
            if (result != null) {
                return exact.locate(result, initial);
            }
            if (greedy == null && distinctIndeterminate(Calls.NEVER) > 1) {
                greedy = Search.start(calls, initial, Indeterminacy.GREEDY, meter.share(1));
            }
            result = greedy == null || greedyFailed ? null : greedy.advance(Calls.NEVER, GREEDY_FACTOR * effort);
            if (result != null && result.isInvalid()) {
                greedyFailed = true;
                result = refutation.endingWith(calls.returnedAt(result.failing()), 0);
                if (result == null && Indeterminacy.canReuse(calls)) {
                    reusing = Search.start(calls, initial, Indeterminacy.REUSED, meter.share(1));
                }
            }
            if (result == null) {
                result = refuteByReuse(effort);
            }
            if (result == null) {
                result = refutation.sweep(verified(), effort / 2);
            }
            if (result != null) {
                return result;
            }
        }
    }

    private @Nullable SearchResult refuteByReuse(long effort) {
        SearchResult result = reusing == null ? null : reusing.advance(Calls.NEVER, effort);
        if (result != null && !result.isInvalid()) {
            reusing = null;
            return null;
        }
        return result;
    }

    /** Returns the history index before which all completions are known to be linearizable. */
    private int verified() {
        return Math.max(exact.reached(), greedy == null ? 0 : greedy.reached());
    }

    private IntStream indeterminate(int before) {
        return IntStream.range(0, calls.invokedBefore(before)).filter(call -> !calls.ok(call));
    }

    private long distinctIndeterminate(int before) {
        return indeterminate(before).map(calls::action).distinct().count();
    }

    private String describeProgress() {
        int index = verified();
        int invoked = calls.invokedBefore(index);
        long returned = IntStream.range(0, invoked)
                .filter(call -> calls.returned(call) < index)
                .count();
        long indeterminate = indeterminate(index).count();
        long ok = calls.size() - indeterminate(Calls.NEVER).count();
        return String.format(
                Locale.ROOT,
                "verified the first %,d of %s; at that point, %,d were concurrent, and %,d indeterminate ones"
                        + " with %s could still take effect",
                returned,
                Formats.count(ok, "ok operation"),
                invoked - returned - indeterminate,
                indeterminate,
                Formats.count(distinctIndeterminate(index), "distinct argument"));
    }
}
