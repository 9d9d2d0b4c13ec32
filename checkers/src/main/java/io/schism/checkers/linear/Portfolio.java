package io.schism.checkers.linear;

import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides the calls on one key with algorithms that take turns until one has a verdict:
 *
 * <ul>
 *   <li>the exact {@link Search}, which is exponential in the concurrent and the distinct indeterminate calls;
 *   <li>its {@linkplain Indeterminacy#GREEDY greedy variant}, which proves only that calls are valid;
 *   <li>once, {@link CopyBounds}, which decides most registers in which few values repeat;
 *   <li>once the greedy search has failed, the variant that {@linkplain Indeterminacy#REUSED reuses} indeterminate calls, which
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
     * @throws BudgetExceededException if no algorithm decides; the message has the {@link Difficulty}
     */
    static SearchResult decide(Calls calls, Object initial, Thresholds thresholds, BudgetMeter meter) {
        Portfolio portfolio = new Portfolio(UnobservedCalls.drop(calls), initial, meter);
        try {
            return portfolio.takeTurns(thresholds.firstTurn());
        } catch (BudgetExceededException e) {
            Difficulty difficulty = new Difficulty(portfolio.calls, initial);
            throw new BudgetExceededException(e.getMessage() + " " + difficulty.describe(portfolio.verified()));
        }
    }

    private SearchResult takeTurns(Thresholds.Effort firstTurn) {
        Refutation refutation = new Refutation(calls, meter);
        boolean greedyFailed = false;
        long first = firstTurn.forCalls(calls.size());
        for (long effort = first; ; effort *= 2) {
            SearchResult result = exact.advance(Calls.NEVER, effort);
            if (result != null) {
                return exact.tryToLocate(result);
            }
            if (greedy == null && calls.distinctIndeterminate(Calls.NEVER) > 1) {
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
            // HistoryCheck has tried the bounds on a queue.
            if (result == null && effort == first && initial instanceof Optional<?>) {
                result = CopyBounds.check(calls, initial, meter);
            }
            if (result == null) {
                result = refuteByReuse(effort);
            }
            if (result == null) {
                result = refutation.sweep(verified(), effort / 2);
            }
            if (result != null) {
                // Reuse and windows can miss an earlier violation.
                return result.failing() > verified() ? result.perhapsNotFirst() : result;
            }
        }
    }

    private @Nullable SearchResult refuteByReuse(long effort) {
        SearchResult result = reusing == null ? null : reusing.advance(Calls.NEVER, effort);
        if (result != null && !result.isInvalid()) {
            reusing = null;
            return null;
        }
        return reusing == null || result == null ? null : reusing.tryToLocate(result);
    }

    /** Returns the history index before which all completions are known to be linearizable. */
    private int verified() {
        return Math.max(exact.reached(), greedy == null ? 0 : greedy.reached());
    }
}
