package io.schism.checkers.linear;

import io.schism.checkers.internal.model.BagAction;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Action.Effect;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reduces the calls on a key to a small counterexample. The selected calls are unmodified and fail on their own at the
 * same call, the <em>target</em>. To stay representative of the whole history, the selection includes the deciding
 * calls ({@link ViolationReason}). If few extra calls are needed, it also reproduces the exact states that the target
 * could have observed.
 *
 * <p>Tries increasingly long suffixes that end at the target, then removes calls in decreasing chunks (after Zeller and
 * Hildebrandt, <i>Simplifying and isolating failure-inducing input</i>, IEEE TSE 28(2), 2002). Deterministic unless the
 * time budget runs out.
 */
final class HistoryShrinker {
    private static final int MAX_STATES = 16;
    private static final int MAX_EXTRA_CALLS_FOR_STATES = 6;
    private static final int MAX_ATTEMPTS_FOR_STATES = 5;
    private static final int MAX_CALLS_WITHOUT_STATES = 200;
    private static final int MAX_CALLS_FOR_STATES = 1_000;

    /** The state of a set or a queue grows with the calls, and so does the cost of each step. */
    private static final int MAX_COLLECTION_CALLS_FOR_STATES = 40;

    /** The number of calls up to which all of them may be selected. Of more, only a short suffix is tried. */
    private static final int MAX_WHOLE = 512;

    private static final int MAX_SUFFIX = 64;
    private static final int MAX_REPAIRS = 100;
    private static final long STEPS_PER_ATTEMPT = 2_000;

    // In the units of Search.effort.
    private static final long EFFORT_FOR_STATES = 2_000_000;
    private static final long EFFORT_PER_ATTEMPT = 100_000;
    private static final long EFFORT_PER_CALL = 200;
    private static final long EFFORT_PER_WORK = 20;

    /** The maximum total number of calls to examine in the attempts of one stage. */
    private static final long MAX_WORK = 100_000;

    private static final int CALLS_SCANNED_PER_WORK = 32;

    private final Calls all;
    private final int unobserved;
    private final int target;
    private final int failing;
    private final boolean shortest;
    private final Object initial;
    private final BudgetMeter meter;
    private long work;
    private long effortForStates = EFFORT_FOR_STATES;

    /**
     * Creates a shrinker for an invalid prefix of a history.
     *
     * @param calls the calls up to the failing completion ({@link Calls#upTo})
     * @param failing the history index of that completion
     * @param shortest whether the calls are all of the key's, and are known to fail first at that completion
     */
    HistoryShrinker(Calls calls, int failing, boolean shortest, Object initial, BudgetMeter meter) {
        this.all = UnobservedCalls.drop(calls);
        this.unobserved = calls.size() - all.size();
        this.target = all.returnedAt(failing);
        this.failing = failing;
        this.shortest = shortest;
        this.initial = initial;
        this.meter = meter;
    }

    /**
     * A shrunk counterexample.
     *
     * @param states all states that the target could have observed in the whole history; empty if unknown or too many
     * @param unobserved the number of unobserved indeterminate calls that were dropped; other states are possible if
     *     they took effect
     */
    record Counterexample(Calls calls, Set<Object> states, int unobserved) {}

    /**
     * Selects the calls of the counterexample. Returns null if no short selection fails at the target.
     *
     * @param reason the reason for the violation; the calls that prove it are always kept
     * @param core the invocation indexes of calls that are known to conflict
     */
    @Nullable Counterexample shrink(ViolationReason reason, Collection<Integer> core) {
        BitSet required = callsInvokedAt(reason.deciding());
        required.set(target);
        BitSet whole = null;
        if (shortest && all.size() <= MAX_WHOLE) {
            whole = new BitSet();
            whole.set(0, all.size());
        }
        BitSet first = whole;
        Set<Object> states = Set.of();
        boolean collection = initial instanceof Collection<?> || all.actionOf(target) instanceof BagAction;
        boolean needsStates =
                shortest && all.size() <= (collection ? MAX_COLLECTION_CALLS_FOR_STATES : MAX_CALLS_FOR_STATES);
        try {
            int tries = 0;
            int length = needsStates || core.isEmpty() ? 2 : 0;
            for (; tries < MAX_ATTEMPTS_FOR_STATES && states.isEmpty(); length = Math.max(2, 2 * length)) {
                BitSet selection = callsInvokedAt(core);
                selection.or(required);
                selection.set(Math.max(0, all.size() - length), all.size());
                BitSet repaired = repair(selection, required);
                if (repaired != null) {
                    first = tries++ == 0 ? repaired : first;
                    whole = repaired;
                    states = needsStates ? exactStates(repaired) : states;
                }
                if (length >= (all.size() <= MAX_WHOLE ? all.size() : MAX_SUFFIX)
                        || (repaired != null && !needsStates)) {
                    break;
                }
            }
        } catch (BudgetExceededException e) {
            states = Set.of(); // The current selection is still a counterexample, just not minimal.
        }
        if (whole == null || first == null) {
            return null;
        }
        if (reason.message() == null && !states.isEmpty()) {
            return counterexample(minimize(whole, required, states), states);
        }
        if (reason.message() == null && whole.cardinality() <= MAX_CALLS_WITHOUT_STATES) {
            // The message has neither a simple reason nor a list of possible states, so keep every call that changes
            // the state to make the counterexample understandable.
            whole.stream()
                    .filter(call -> all.actionOf(call).effect() != Effect.READS)
                    .forEach(required::set);
            return counterexample(minimize(whole, required, Set.of()), Set.of());
        }
        BitSet fewest = minimize(first, required, Set.of());
        BitSet withStates = states.isEmpty() ? fewest : minimize(whole, required, states);
        return withStates.cardinality() <= fewest.cardinality() + MAX_EXTRA_CALLS_FOR_STATES
                ? counterexample(withStates, states)
                : counterexample(fewest, Set.of());
    }

    private Counterexample counterexample(BitSet kept, Set<Object> states) {
        return new Counterexample(select(kept), states, unobserved);
    }

    private Calls select(BitSet kept) {
        return all.select(kept.stream().toArray());
    }

    private BitSet callsInvokedAt(Collection<Integer> indexes) {
        BitSet calls = new BitSet();
        indexes.stream().mapToInt(all::invokedAt).filter(call -> call >= 0).forEach(calls::set);
        return calls;
    }

    /**
     * Adjusts a selection of calls until the call under investigation, {@code target}, is the first to fail. If an
     * earlier call fails, adds the write that it depends on, or drops the call if there is no such write. Returns null
     * if the selection cannot be repaired.
     */
    private @Nullable BitSet repair(BitSet selection, BitSet required) {
        BitSet kept = (BitSet) selection.clone();
        BitSet dropped = new BitSet();
        for (int attempt = 0; attempt < MAX_REPAIRS; attempt++) {
            int failingCall = firstFailingCall(kept);
            if (failingCall < 0) {
                return null;
            }
            if (failingCall == target) {
                return kept;
            }
            boolean needed =
                    required.get(failingCall) || all.actionOf(failingCall).effect() != Effect.READS;
            int source = needed ? lastOffer(failingCall, kept, dropped) : -1;
            if (source >= 0) {
                kept.set(source);
            } else if (required.get(failingCall)) {
                return null;
            } else {
                kept.clear(failingCall);
                dropped.set(failingCall);
            }
        }
        return null;
    }

    /** Returns the first call at which the selection fails, or -1 if it is linearizable or takes too much effort. */
    private int firstFailingCall(BitSet kept) {
        int size = kept.cardinality();
        spend(size);
        try {
            Search search = Search.start(
                    UnobservedCalls.drop(select(kept)),
                    initial,
                    Indeterminacy.EXACT,
                    meter.withSteps(STEPS_PER_ATTEMPT + 2L * size));
            SearchResult result = search.advance(Calls.NEVER, EFFORT_PER_ATTEMPT + EFFORT_PER_CALL * size);
            work += search.effort() / EFFORT_PER_WORK;
            return result != null && result.isInvalid()
                    ? all.returnedAt(search.locate(result).failing())
                    : -1;
        } catch (BudgetExceededException e) {
            meter.checkTime();
            return -1;
        }
    }

    /**
     * Returns the last writer of a value that {@code call} observed, among the calls that are neither kept nor dropped,
     * or -1 if there is none.
     */
    private int lastOffer(int call, BitSet kept, BitSet dropped) {
        List<Object> needs = all.actionOf(call).needs();
        Set<Object> needed = needs == null ? Set.of() : new HashSet<>(needs);
        for (int other = all.invokedBefore(all.returned(call)) - 1; !needed.isEmpty() && other >= 0; other--) {
            if (other % CALLS_SCANNED_PER_WORK == 0) {
                spend(1);
            }
            boolean candidate = other != call && !kept.get(other) && !dropped.get(other);
            if (candidate && !Collections.disjoint(needed, all.actionOf(other).offers())) {
                return other;
            }
        }
        return -1;
    }

    /**
     * Returns the states that the failing call could observe among the selected calls, provided that it could observe
     * exactly the same states in the whole history. Otherwise returns an empty set.
     */
    private Set<Object> exactStates(BitSet kept) {
        Set<Object> states;
        try {
            states = states(kept);
        } catch (BudgetExceededException e) {
            meter.checkTime();
            return Set.of();
        }
        // If the whole history is too hard to search, that holds for every selection, so the exception ends the
        // attempts.
        return states.size() <= MAX_STATES && matchesWholeHistory(states) ? states : Set.of();
    }

    private Set<Object> states(BitSet kept) {
        Calls selection = select(kept);
        return TracingSearch.observed(
                selection, selection.returnedAt(failing), initial, meter.withSteps(STEPS_PER_ATTEMPT));
    }

    /**
     * Returns whether the failing call could observe exactly these states in the whole history. Tests this by replacing
     * the call with a {@link Probe} and searching again.
     */
    private boolean matchesWholeHistory(Set<Object> states) {
        return !possible(new Probe(states, false))
                && states.stream().allMatch(state -> possible(new Probe(Set.of(state), true)));
    }

    private boolean possible(Probe probe) {
        Calls probed = all.with(Map.of(target, probe));
        Search search = Search.start(UnobservedCalls.drop(probed), initial, Indeterminacy.EXACT, meter.share(1));
        boolean possible = !search.runUntil(Calls.NEVER, effortForStates).isInvalid();
        effortForStates -= search.effort();
        return possible;
    }

    /**
     * A synthetic read that tests which states a call could observe. It is legal only in the given states if
     * {@code among} is true, and only in the other states if it is false.
     */
    private record Probe(Set<Object> states, boolean among) implements Action {
        @Override
        public List<Object> after(Object state) {
            return states.contains(state) == among ? List.of(state) : List.of();
        }

        @Override
        public Effect effect() {
            return Effect.READS;
        }
    }

    /**
     * Removes as many calls as possible while {@code target} remains the first call to fail and, unless {@code states}
     * is empty, can still observe exactly those states.
     */
    private BitSet minimize(BitSet start, BitSet required, Set<Object> states) {
        BitSet kept = start;
        work = 0;
        try {
            int chunk = Math.max(1, kept.cardinality() / 2);
            while (true) {
                boolean smaller = false;
                for (int call = kept.nextSetBit(0); call >= 0; call = kept.nextSetBit(call + 1)) {
                    int last = call;
                    BitSet proposed = (BitSet) kept.clone();
                    for (int left = chunk; left > 0 && last >= 0; left--) {
                        proposed.clear(last);
                        last = kept.nextSetBit(last + 1);
                    }
                    BitSet reduced = isCounterexample(proposed, kept, required, states)
                            ? proposed
                            : withoutGroup(call, kept, required, states);
                    if (reduced != null) {
                        kept = reduced;
                        smaller = true;
                    } else if (last < 0) {
                        break;
                    } else {
                        call = last - 1;
                    }
                }
                if (chunk == 1 && !smaller) {
                    return kept;
                }
                chunk = Math.max(1, chunk / 2);
            }
        } catch (BudgetExceededException e) {
            return kept; // Still a counterexample, just not minimal.
        }
    }

    /**
     * Tries to remove all calls with the same {@link Action#group} as this call, because calls such as acquire and
     * release can only be removed together. Returns null if the remaining calls are not a counterexample.
     */
    private @Nullable BitSet withoutGroup(int call, BitSet kept, BitSet required, Set<Object> states) {
        Object group = all.actionOf(call).group();
        if (group == null) {
            return null;
        }
        BitSet proposed = (BitSet) kept.clone();
        kept.stream().filter(other -> group.equals(all.actionOf(other).group())).forEach(proposed::clear);
        return isCounterexample(proposed, kept, required, states) ? proposed : null;
    }

    private boolean isCounterexample(BitSet proposed, BitSet before, BitSet required, Set<Object> states) {
        proposed.or(required);
        if (proposed.equals(before) || firstFailingCall(proposed) != target) {
            return false;
        }
        try {
            return states.isEmpty() || states.equals(states(proposed));
        } catch (BudgetExceededException e) {
            meter.checkTime();
            return false;
        }
    }

    private void spend(int calls) {
        meter.checkTime();
        work += calls;
        if (work > MAX_WORK) {
            throw new BudgetExceededException("shrinking exceeded its work limit");
        }
    }
}
