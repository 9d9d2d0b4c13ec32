package io.schism.checkers.linear;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds the end of the shortest prefix of a key's calls that is not linearizable. Immutable. */
record FirstFailure(History history, Model model, Object initial, NullRead nullRead) {
    /**
     * Returns the history index of the first completion at which the calls stop being linearizable, or the upper bound
     * {@code before} if they are linearizable up to that index.
     */
    int firstFailing(Calls calls, SearchResult result, int before, BudgetMeter meter) {
        int[] returns = IntStream.range(0, calls.size())
                .map(calls::returned)
                .filter(index -> index < before)
                .sorted()
                .toArray();
        // The search uses the eventual responses of calls that are still pending, so it can fail slightly before the
        // end of the shortest invalid prefix, but never after it.
        int low = insertionPoint(returns, result.failing());
        int high = returns.length;
        int estimate =
                result.failing() < 0 ? insertionPoint(returns, calls.lastDependencyCompletion(result.core())) : low;
        // Usually there is a single violation where the search reported it, so probe there before bisecting.
        for (int probe = 0; low < high; probe++) {
            int candidate = probe == 0 ? Math.min(estimate, high - 1) : probe % 2 == 1 ? high - 1 : (low + high) >>> 1;
            Calls prefix = calls.upTo(returns[candidate], this::pendingAction);
            // Confirming the reported failure in a window saves searching the whole prefix again.
            boolean refuted = returns[candidate] == result.failing()
                    && new Refutation(prefix, meter).endingWith(prefix.returnedAt(result.failing()), 0) != null;
            if (refuted || HistoryCheck.checkKey(prefix, initial, meter).isInvalid()) {
                high = candidate;
            } else {
                low = candidate + 1;
            }
        }
        return high == returns.length ? before : returns[high];
    }

    private static int insertionPoint(int[] returns, int index) {
        int insertionPoint = Arrays.binarySearch(returns, index);
        return insertionPoint < 0 ? -insertionPoint - 1 : insertionPoint;
    }

    /**
     * Returns the action of the invocation at the given history index, as if its response were unknown; null if the
     * call had no effect.
     */
    @Nullable Action pendingAction(int index) {
        if (history.get(history.pairOf(index)).failedPrecondition()) {
            return null;
        }
        Operation invocation = history.get(index);
        return model.toAction(
                new Call(invocation.process(), invocation.f(), invocation.value(), null, false, nullRead));
    }
}
