package io.schism.checkers.linear;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Checks whole keys of a history that is in memory. Thread-safe. */
final class HistoryCheck {
    /**
     * The result for all calls on one key.
     *
     * @param ends for each call, the {@linkplain Operation#index() index} of its last operation
     */
    record KeyResult(Calls calls, long[] ends, SearchResult result) {
        /** Returns the same calls at their indexes in a history of the key, without parsing them again. */
        Calls callsIn(History history) {
            int[] invoked = new int[ends.length];
            int[] returned = new int[ends.length];
            int call = 0;
            for (int index = 0; index < history.size() && call < ends.length; index++) {
                if (history.get(index).type() == Operation.Type.INVOKE && end(history, index) == ends[call]) {
                    invoked[call] = index;
                    returned[call] = calls.ok(call) ? history.pairOf(index) : Calls.NEVER;
                    call++;
                }
            }
            if (call < ends.length) {
                throw new IllegalArgumentException("the history lacks operation " + ends[call]);
            }
            int[] actions = IntStream.range(0, ends.length).map(calls::action).toArray();
            return new Calls(calls.actions(), actions, invoked, returned);
        }
    }

    private final History history;
    private final Model model;
    private final Object initial;
    private final NullRead nullRead;
    private final Map<@Nullable Object, Keys.Part> parts = new HashMap<>();
    private final Map<@Nullable Object, Long> invocations = new HashMap<>();

    HistoryCheck(History history, Model model, Object initial, NullRead nullRead) {
        this.history = history;
        this.model = model;
        this.initial = initial;
        this.nullRead = nullRead;
        Keys.of(history).forEach(part -> parts.put(part.key, part));
        for (Operation operation : history.operations()) {
            if (operation.ofClient() && operation.type() == Operation.Type.INVOKE) {
                invocations.merge(operation.key(), 1L, Long::sum);
            }
        }
    }

    /** Returns whether the history has the expected number of invocations on the key, so that none is missing. */
    boolean covers(@Nullable Object key, long expected) {
        return invocations.getOrDefault(key, 0L) == expected;
    }

    /** Checks all calls on a key. */
    KeyResult check(@Nullable Object key, Thresholds thresholds, BudgetMeter meter) {
        meter.checkTime();
        Calls calls = callsOn(key);
        long[] ends = IntStream.range(0, calls.size())
                .mapToLong(call -> end(history, calls.invoked(call)))
                .toArray();
        return new KeyResult(calls, ends, checkKey(calls, initial, thresholds, meter));
    }

    private static long end(History history, int invocation) {
        int pair = history.pairOf(invocation);
        return history.get(pair == History.NONE ? invocation : pair).index();
    }

    Calls callsOn(@Nullable Object key) {
        Keys.Part part = Objects.requireNonNull(parts.get(key));
        return Calls.of(history, part.indexes, part.count, model, nullRead);
    }

    /**
     * Splits a history by key. A history is linearizable if and only if each key's sub-history is (Herlihy and Wing,
     * TOPLAS 12(3), 1990, theorem 1).
     */
    static final class Keys {
        /** The invocations of one key that may have been applied or observed the state. */
        static final class Part {
            final @Nullable Object key;
            int[] indexes = new int[16];
            int count;

            Part(@Nullable Object key) {
                this.key = key;
            }

            void add(int index) {
                if (count == indexes.length) {
                    indexes = Arrays.copyOf(indexes, count * 2);
                }
                indexes[count++] = index;
            }
        }

        private Keys() {}

        /** Returns one part per key, in order of first appearance. */
        static List<Part> of(History history) {
            Map<@Nullable Object, Part> parts = new HashMap<>();
            List<Part> ordered = new ArrayList<>();
            for (int index = 0; index < history.size(); index++) {
                Operation operation = history.get(index);
                if (operation.type() != Operation.Type.INVOKE || !operation.ofClient()) {
                    continue;
                }
                int pair = history.pairOf(index);
                if (pair != History.NONE
                        && history.get(pair).type() == Operation.Type.FAIL
                        && !history.get(pair).failedPrecondition()) {
                    continue;
                }
                Part part = parts.get(operation.key());
                if (part == null) {
                    part = new Part(operation.key());
                    parts.put(operation.key(), part);
                    ordered.add(part);
                }
                part.add(index);
            }
            return ordered;
        }
    }

    /** Checks the calls on one key with the fastest algorithm that applies to them. */
    static SearchResult checkKey(Calls calls, Object initial, BudgetMeter meter) {
        return checkKey(calls, initial, Thresholds.DEFAULT, meter);
    }

    static SearchResult checkKey(Calls calls, Object initial, Thresholds thresholds, BudgetMeter meter) {
        SearchResult result;
        try {
            result = checkWithoutSearch(calls, initial, meter);
        } catch (BudgetExceededException e) {
            throw new BudgetExceededException(e.getMessage() + "; " + new Difficulty(calls, initial).describe());
        }
        return result != null ? result : Portfolio.decide(calls, initial, thresholds, meter);
    }

    /** Checks the calls on one key if an algorithm that needs no search applies to them, and returns null if not. */
    static @Nullable SearchResult checkWithoutSearch(Calls calls, Object initial, BudgetMeter meter) {
        int impossible = impossible(calls);
        return impossible >= 0
                ? SearchResult.invalidBecauseOf(calls, impossible)
                : trySpecializedChecks(calls, initial, meter);
    }

    /** Returns the first call whose response is illegal in every state, or -1 if there is none. */
    private static int impossible(Calls calls) {
        if (calls.actions().stream().allMatch(action -> action.impossibleReason() == null)) {
            return -1;
        }
        for (int call = 0; call < calls.size(); call++) {
            if (calls.actionOf(call).impossibleReason() != null) {
                return call;
            }
        }
        return -1;
    }

    private static @Nullable SearchResult trySpecializedChecks(Calls calls, Object initial, BudgetMeter meter) {
        SearchResult result = UniqueRegister.check(calls, initial);
        if (result == null && QueueMonitor.supports(calls, initial)) {
            result = QueueMonitor.check(calls, initial);
            // A search is rarely the faster way for a queue, whose states are large.
            return result != null ? result : CopyBounds.check(calls, initial, meter);
        }
        if (result == null) {
            result = VersionMonitor.check(calls, initial, meter);
        }
        if (result == null) {
            result = CounterMonitor.check(calls, initial, meter);
        }
        return result != null ? result : SetMonitor.check(calls, initial, meter);
    }
}
