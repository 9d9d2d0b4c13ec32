package io.schism.checkers.linear;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the end of the shortest prefix of a key's calls that is not linearizable, with work in proportion to that of
 * checking the key. Immutable.
 */
record FirstFailure(History history, Model model, Object initial, NullRead nullRead) {
    /** The number of calls up to which a prefix may be searched again. */
    static final int MAX_SEARCHED_CALLS = 5_000;

    // The calls in all prefixes together.
    private static final long MAX_WORK = 200_000;
    private static final long MAX_WORK_PER_CALL = 3;

    private static final long STEPS_PER_PREFIX = 20_000;
    private static final int FIRST_STRIDE = 16;
    private static final int STRIDE_FACTOR = 8;

    /** What is known about the prefix that ends with a completion. */
    enum Certainty {
        /** It is the shortest that is not linearizable. */
        SHORTEST,
        /** It is not linearizable if the pending calls have their eventual responses. */
        INVALID,
        /** The completion is the last of some calls that conflict. */
        INVOLVED
    }

    /**
     * A completion at which the calls fail.
     *
     * @param index its history index
     * @param core the invocation indexes of calls that are known to conflict
     * @param earliest whether the check found no failure before it
     */
    record Failure(int index, List<Integer> core, Certainty certainty, boolean earliest) {
        /** Returns the failure that an invalid result names. */
        static Failure of(Calls calls, SearchResult result) {
            List<Integer> core = Objects.requireNonNullElse(result.core(), List.of());
            if (result.failing() >= 0) {
                return new Failure(
                        result.failing(),
                        core,
                        core.isEmpty() ? Certainty.INVALID : Certainty.INVOLVED,
                        result.first());
            }
            int last = lastCompletion(calls, core.stream().mapToInt(calls::invokedAt));
            return new Failure(
                    last >= 0 ? last : lastCompletion(calls, IntStream.range(0, calls.size())),
                    core,
                    Certainty.INVOLVED,
                    false);
        }

        private static int lastCompletion(Calls calls, IntStream subset) {
            return subset.filter(calls::ok).map(calls::returned).max().orElse(-1);
        }
    }

    /** Returns the first failure of the calls or, if that takes too much work, the earliest that was found. */
    Failure find(Calls calls, SearchResult result, BudgetMeter meter) {
        Failure best = Failure.of(calls, result);
        if (result.failing() >= 0 && calls.invokedBefore(result.failing()) > MAX_SEARCHED_CALLS) {
            return best;
        }
        int[] returns = IntStream.range(0, calls.size())
                .filter(calls::ok)
                .map(calls::returned)
                .sorted()
                .toArray();
        // The search uses the eventual responses of calls that are still pending, so it can fail slightly before the
        // end of the shortest invalid prefix, but never after it.
        int low = result.first() ? Arrays.binarySearch(returns, result.failing()) : 0;
        int high = returns.length;
        int guess = Arrays.binarySearch(returns, best.index);
        boolean guessed = false;
        long stride = FIRST_STRIDE;
        long work = MAX_WORK + MAX_WORK_PER_CALL * calls.size();
        while (low < high) {
            // Usually there is one violation, where the check reported it. Otherwise, short prefixes are the cheapest.
            boolean guessing = guess >= low && guess < high;
            int candidate = guessing ? guess : low + (int) Math.min(stride, (high - low) / 2);
            work -= calls.invokedBefore(returns[candidate]);
            Calls prefix = work < 0 ? null : calls.upTo(returns[candidate], this::pendingAction);
            SearchResult outcome =
                    prefix == null ? null : check(prefix, returns[candidate] == result.failing(), result, meter);
            if (prefix == null || outcome == null) {
                return best;
            }
            if (outcome.isInvalid()) {
                Failure found = Failure.of(prefix, outcome);
                high = candidate;
                best = found.index == returns[high]
                        ? new Failure(found.index, found.core, Certainty.INVALID, best.earliest)
                        : found;
                // Follow one guess with another only once, because many violations would make that linear.
                guess = guessing && guessed ? -1 : Math.min(high - 1, Arrays.binarySearch(returns, found.index));
            } else {
                low = candidate + 1;
                stride = Math.min(returns.length, stride * STRIDE_FACTOR);
                guess = -1;
            }
            guessed = guessing;
        }
        return high == returns.length ? best : new Failure(returns[high], best.core, Certainty.SHORTEST, true);
    }

    /**
     * Returns the result for a prefix, or null if it is too hard.
     *
     * @param reported whether the prefix ends where the check of the whole key failed
     */
    private @Nullable SearchResult check(Calls prefix, boolean reported, SearchResult whole, BudgetMeter meter) {
        try {
            meter.checkTime();
            SearchResult result = HistoryCheck.checkWithoutSearch(prefix, initial, meter.share(1));
            if (result != null || prefix.size() > MAX_SEARCHED_CALLS) {
                return result;
            }
            BudgetMeter steps = meter.withSteps(STEPS_PER_PREFIX);
            // Confirming the reported failure in a window saves searching the whole prefix again.
            result = reported ? new Refutation(prefix, steps).endingWith(prefix.returnedAt(whole.failing()), 0) : null;
            return result != null
                    ? result.perhapsNotFirst()
                    : Portfolio.decide(prefix, initial, Thresholds.DEFAULT, steps);
        } catch (BudgetExceededException e) {
            return null;
        }
    }

    /** Returns the calls up to a failure. Those that are pending there become indeterminate. */
    Calls upTo(Calls calls, Failure failure) {
        return calls.upTo(
                failure.index,
                failure.certainty == Certainty.SHORTEST
                        ? this::pendingAction
                        : invocation -> calls.actionOf(calls.invokedAt(invocation)));
    }

    /**
     * Returns the action of the invocation at the given history index, as if its response were unknown; null if the
     * call had no effect.
     */
    private @Nullable Action pendingAction(int index) {
        if (history.get(history.pairOf(index)).failedPrecondition()) {
            return null;
        }
        Operation invocation = history.get(index);
        return model.toAction(
                new Call(invocation.process(), invocation.f(), invocation.value(), null, false, nullRead));
    }
}
