package io.schism.checkers.linear;

import io.schism.checkers.BudgetMeter;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NullRead;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds the end of the shortest prefix of a key's calls that is not linearizable. Immutable. */
record FirstFailure(History history, Model model, Object initial, NullRead nullRead) {
    /**
     * Returns the history index of the first completion at which the calls stop being linearizable, or {@code before}
     * if that is earlier.
     */
    int firstFailing(Calls calls, SearchResult answer, int before, BudgetMeter share) {
        int[] returns = IntStream.range(0, calls.size())
                .map(calls::returned)
                .filter(position -> position < before)
                .sorted()
                .toArray();
        // The search knows the responses of pending calls, so it can fail slightly before the shortest invalid prefix
        // ends, but never after.
        int low = place(returns, answer.failing());
        int high = returns.length;
        int likely = answer.failing() < 0 ? place(returns, calls.settled(answer.core())) : low;
        // Usually there is a single violation where the search reported it, so probe there before bisecting.
        for (int probe = 0; low < high; probe++) {
            int tried = probe == 0 ? Math.min(likely, high - 1) : probe % 2 == 1 ? high - 1 : (low + high) >>> 1;
            if (HistoryCheck.checkKey(calls.upTo(returns[tried], this::unanswered), initial, share)
                    .isInvalid()) {
                high = tried;
            } else {
                low = tried + 1;
            }
        }
        return high == returns.length ? before : returns[high];
    }

    private static int place(int[] returns, int position) {
        int place = Arrays.binarySearch(returns, position);
        return place < 0 ? -place - 1 : place;
    }

    /** Returns the action of the invocation at the given history index, as if its response were unknown. */
    @Nullable Action unanswered(int position) {
        Operation begun = history.get(position);
        return model.understand(new Call(begun.process(), begun.f(), begun.value(), null, false, nullRead));
    }
}
