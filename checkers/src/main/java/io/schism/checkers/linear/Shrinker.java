package io.schism.checkers.linear;

import io.schism.checkers.BudgetMeter;
import io.schism.checkers.BudgetMeter.SpentException;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Action.Effect;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reduces the calls on a key to a small counterexample. The selected calls are unmodified and fail on their own at the
 * same call, the <em>target</em>. To stay representative of the whole history, the selection includes the deciding
 * calls ({@link Grounds}). If few extra calls are needed, it also reproduces the exact states that the target could
 * have observed.
 *
 * <p>Tries increasingly long suffixes that end at the target, then removes calls in decreasing chunks (after Zeller and
 * Hildebrandt, <i>Simplifying and isolating failure-inducing input</i>, IEEE TSE 28(2), 2002). Deterministic unless the
 * time budget runs out.
 */
final class Shrinker {
    private static final int MOST_STATES = 16;
    private static final int MORE_FOR_STATES = 6;
    private static final int TRIES_FOR_STATES = 5;
    private static final int MOST_WITHOUT_STATES = 200;
    private static final int MOST_FOR_STATES = 5_000;
    private static final int MOST_REPAIRS = 100;
    private static final long STEPS_A_TRY = 2_000;
    private static final long STEPS_FOR_STATES = 50_000;

    /** The maximum number of calls examined across all attempts, which takes about one second. */
    private static final long MOST_WORK = 3_000_000;

    private final Calls all;
    private final int unseen;
    private final int target;
    private final int failing;
    private final Object initial;
    private final BudgetMeter meter;
    private long work;

    /**
     * Creates a shrinker for an invalid prefix of a history.
     *
     * @param calls the calls up to the failing completion ({@link Calls#upTo})
     * @param failing the history index of that completion
     */
    Shrinker(Calls calls, int failing, Object initial, BudgetMeter meter) {
        this.all = UnseenCalls.only(calls).compacted();
        this.unseen = calls.size() - all.size();
        this.target = all.returnedAt(failing);
        this.failing = failing;
        this.initial = initial;
        this.meter = meter;
    }

    /**
     * A shrunk counterexample.
     *
     * @param states all states that the target could have observed in the whole history; empty if unknown or too many
     * @param unseen the number of unobserved indeterminate calls that were dropped; other states are possible if they
     *     took effect
     */
    record Shrunk(Calls calls, Set<Object> states, int unseen) {}

    /**
     * Selects the calls of the counterexample.
     *
     * @param grounds the reason for the violation, whose deciding calls are always kept
     * @param core the invocation indexes of calls that are known to conflict
     */
    Shrunk shrink(Grounds grounds, Collection<Integer> core) {
        BitSet must = at(grounds.deciding());
        must.set(target);
        BitSet whole = new BitSet();
        whole.set(0, all.size());
        BitSet first = whole;
        Set<Object> states = Set.of();
        boolean needsStates = all.size() <= MOST_FOR_STATES;
        try {
            int tries = 0;
            for (int length = 2; tries < TRIES_FOR_STATES && states.isEmpty(); length *= 2) {
                BitSet some = at(core);
                some.or(must);
                some.set(Math.max(0, all.size() - length), all.size());
                BitSet failingToo = explainedUpToTarget(some, must);
                if (failingToo != null) {
                    first = tries++ == 0 ? failingToo : first;
                    whole = failingToo;
                    states = needsStates ? everyState(failingToo) : states;
                }
                if (length >= all.size() || (failingToo != null && !needsStates)) {
                    break;
                }
            }
        } catch (SpentException e) {
            states = Set.of(); // The current selection is still a counterexample, just not minimal.
        }
        if (grounds.sentence() == null && !states.isEmpty()) {
            return shrunk(fewer(whole, must, states), states);
        }
        if (grounds.sentence() == null && whole.cardinality() <= MOST_WITHOUT_STATES) {
            // Without a reason or a list of states, the reader needs every call that changes the state.
            whole.stream()
                    .filter(call -> all.actionOf(call).effect() != Effect.READS)
                    .forEach(must::set);
            return shrunk(fewer(whole, must, Set.of()), Set.of());
        }
        BitSet fewest = fewer(first, must, Set.of());
        BitSet telling = states.isEmpty() ? fewest : fewer(whole, must, states);
        return telling.cardinality() <= fewest.cardinality() + MORE_FOR_STATES
                ? shrunk(telling, states)
                : shrunk(fewest, Set.of());
    }

    private Shrunk shrunk(BitSet kept, Set<Object> states) {
        return new Shrunk(all.restricted(kept).compacted(), states, unseen);
    }

    private BitSet at(Collection<Integer> positions) {
        BitSet calls = new BitSet();
        positions.stream().mapToInt(all::invokedAt).filter(call -> call >= 0).forEach(calls::set);
        return calls;
    }

    /**
     * Repairs a selection until the target is the first call to fail. Adds the write that an earlier failing call
     * depends on, or drops that call if there is none. Returns null if the selection cannot be repaired.
     */
    private @Nullable BitSet explainedUpToTarget(BitSet some, BitSet must) {
        BitSet kept = (BitSet) some.clone();
        BitSet dropped = new BitSet();
        for (int repair = 0; repair < MOST_REPAIRS; repair++) {
            int unexplained = firstUnexplained(kept);
            if (unexplained < 0) {
                return null;
            }
            if (unexplained == target) {
                return kept;
            }
            boolean needed = must.get(unexplained) || all.actionOf(unexplained).effect() != Effect.READS;
            int source = needed ? lastOffer(unexplained, kept, dropped) : -1;
            if (source >= 0) {
                kept.set(source);
            } else if (must.get(unexplained)) {
                return null;
            } else {
                kept.clear(unexplained);
                dropped.set(unexplained);
            }
        }
        return null;
    }

    /** Returns the first call at which the selection fails, or -1 if it is linearizable or exceeds the step limit. */
    private int firstUnexplained(BitSet kept) {
        int size = kept.cardinality();
        spend(size);
        try {
            SearchResult answer =
                    Search.run(all.restricted(kept).compacted(), initial, meter.withSteps(STEPS_A_TRY + 2L * size));
            return answer.isInvalid() ? all.returnedAt(answer.failing()) : -1;
        } catch (SpentException e) {
            meter.checkTime();
            return -1;
        }
    }

    /** Returns the last call that offers a value this call needs and is neither kept nor dropped, or -1. */
    private int lastOffer(int call, BitSet kept, BitSet dropped) {
        List<Object> needs = all.actionOf(call).needs();
        for (int other = all.size() - 1; needs != null && other >= 0; other--) {
            boolean candidate = other != call && !kept.get(other) && !dropped.get(other);
            if (candidate
                    && all.invoked(other) < all.returned(call)
                    && !Collections.disjoint(all.actionOf(other).offers(), needs)) {
                return other;
            }
        }
        return -1;
    }

    /**
     * Returns the states that the target could observe in the selection if they match the whole history exactly, and
     * otherwise an empty set.
     */
    private Set<Object> everyState(BitSet kept) {
        try {
            Set<Object> states = states(kept);
            if (states.size() > MOST_STATES || !onlyPossible(states)) {
                return Set.of();
            }
            return states;
        } catch (SpentException e) {
            meter.checkTime();
            return Set.of();
        }
    }

    private Set<Object> states(BitSet kept) {
        Calls some = all.restricted(kept).compacted();
        return Orders.found(some, some.returnedAt(failing), initial, meter.withSteps(STEPS_A_TRY));
    }

    /**
     * Returns whether the target could observe exactly these states in the whole history, by replacing it with probe
     * reads.
     */
    private boolean onlyPossible(Set<Object> states) {
        return !possible(new Probe(states, false))
                && states.stream().allMatch(state -> possible(new Probe(Set.of(state), true)));
    }

    private boolean possible(Probe probe) {
        Calls probed = all.with(Map.of(target, probe));
        return !Search.run(probed, initial, meter.withSteps(STEPS_FOR_STATES)).isInvalid();
    }

    /** A read that is legal in the given states if {@code among} is true, and in all other states otherwise. */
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
     * Removes as many calls as possible while the target still fails first and, unless {@code states} is empty, can
     * observe the same states.
     */
    private BitSet fewer(BitSet start, BitSet must, Set<Object> states) {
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
                    BitSet shown =
                            shows(proposed, kept, must, states) ? proposed : withoutGroup(call, kept, must, states);
                    if (shown != null) {
                        kept = shown;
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
        } catch (SpentException e) {
            return kept; // Still a counterexample, just not minimal.
        }
    }

    /**
     * Tries to remove the call's whole group, because calls such as acquire and release can only be removed together.
     * Returns null if the rest is not a counterexample.
     */
    private @Nullable BitSet withoutGroup(int call, BitSet kept, BitSet must, Set<Object> states) {
        Object group = all.actionOf(call).group();
        if (group == null) {
            return null;
        }
        BitSet proposed = (BitSet) kept.clone();
        kept.stream().filter(other -> group.equals(all.actionOf(other).group())).forEach(proposed::clear);
        return shows(proposed, kept, must, states) ? proposed : null;
    }

    private boolean shows(BitSet proposed, BitSet before, BitSet must, Set<Object> states) {
        proposed.or(must);
        if (proposed.equals(before) || firstUnexplained(proposed) != target) {
            return false;
        }
        try {
            return states.isEmpty() || states.equals(states(proposed));
        } catch (SpentException e) {
            meter.checkTime();
            return false;
        }
    }

    private void spend(int calls) {
        meter.checkTime();
        work += calls;
        if (work > MOST_WORK) {
            throw new SpentException("shrinking exceeded its work limit");
        }
    }
}
