package io.schism.checkers.linear;

import io.schism.checkers.model.Action;
import io.schism.checkers.model.Action.Effect;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.carrotsearch.hppc.IntArrayList;

/**
 * Just-in-time linearization (Lowe, <i>Testing for linearizability</i>, CCPE 29(4), 2017, section 4), optimized to keep
 * the set of configurations small. As in {@link ReferenceSearch}, pending calls are applied only when a call returns,
 * and the returning call must have taken effect by then. The optimizations are:
 *
 * <ol>
 *   <li><b>Eager reads.</b> A pending call that never changes the state is applied as soon as it is legal. Any
 *       continuation that applies it later stays legal if it is moved to this point.
 *   <li><b>Equal calls in completion order.</b> Among pending calls with equal actions, the one that returns first is
 *       applied first. A linearization with the opposite order stays valid if the two are swapped, because the earlier
 *       point follows both invocations and the later point precedes both completions. Indeterminate calls never return,
 *       so only the number of equal ones that have been applied matters.
 *   <li><b>Unobserved overwrites.</b> When an overwrite is applied, any other pending overwrite may have taken effect
 *       unobserved just before it. Instead of branching, the search marks such a call as <em>free</em>: it may return
 *       without being applied, or be applied later. An overwrite that writes the current value is also free.
 *   <li><b>Covering.</b> A configuration is dropped if another allows all of its continuations
 *       ({@link ConfigurationLayout#covers}).
 *   <li><b>Unobserved steps.</b> If an overwrite or an indeterminate call enables no eager read, it is not followed
 *       directly by an overwrite. Its effect would never be observed, and omitting it leads to a configuration that
 *       covers the result.
 *   <li><b>Lookahead.</b> With appends or transactions, an order that a later read rules out is dropped at once, and
 *       orders that no read tells apart are merged ({@link Lookahead}).
 *   <li><b>Sequential calls.</b> A call that overlaps no other is applied directly.
 * </ol>
 *
 * <p>Every optimization preserves two invariants. If the history is linearizable, some configuration in the set can be
 * extended to the end of the history. Every configuration represents only prefixes of linearizations, so the set
 * becomes empty as soon as no linearization exists.
 */
final class Search {
    /** The {@linkplain #effort effort} of expanding one configuration. */
    private static final int EFFORT_PER_CONFIGURATION = 10;

    private final Calls calls;
    private final List<Frontier.Configuration> start;
    private final Indeterminacy mode;
    private final BudgetMeter meter;
    private final ConfigurationLayout layout;
    private final int[] events;
    private final Transitions transitions;
    private final PendingCalls pending;
    private final @Nullable Lookahead lookahead;
    private final Successors successors;

    /** The ok calls invoked since the last completion, which the configurations do not reflect yet. */
    private final IntArrayList newCalls = new IntArrayList();

    private Configurations current;
    private Configurations next;
    private final Configurations work;
    private final long[] base;
    private int completionIndex;
    private long explored;
    private int appliedAlone;
    private int nextEvent;

    /** Creates a search from the given configurations, whose pending calls are the first of the calls. */
    Search(Calls calls, List<Frontier.Configuration> start, Indeterminacy mode, BudgetMeter meter) {
        this.calls = calls;
        this.start = start;
        this.mode = mode;
        this.meter = meter;
        this.events = calls.events();
        this.layout = new ConfigurationLayout(calls, events, mode);
        this.transitions = new Transitions(calls.actions(), meter);
        Effect[] effects = calls.actions().stream().map(Action::effect).toArray(Effect[]::new);
        this.pending = new PendingCalls(calls, layout, effects);
        this.lookahead = Lookahead.of(calls, layout, effects, transitions, pending);
        this.successors = new Successors(calls, layout, effects, transitions, pending, lookahead, meter);
        this.current = new Configurations(layout, meter);
        this.next = new Configurations(layout, meter);
        this.work = new Configurations(layout, meter);
        this.base = new long[layout.words];
        for (Frontier.Configuration configuration : start) {
            current.add(layout.encode(configuration, transitions.number(configuration.state())), false);
        }
    }

    /** Returns a search from the initial state. */
    static Search start(Calls calls, Object initial, Indeterminacy mode, BudgetMeter meter) {
        return new Search(calls, Frontier.initial(initial).configurations(), mode, meter);
    }

    /** Returns the current configurations, given the calls that have not returned. */
    List<Frontier.Configuration> configurations(BitSet remaining) {
        List<Frontier.Configuration> all = new ArrayList<>();
        for (int entry = 0; entry < current.size(); entry++) {
            int offset = current.offset(entry);
            if (current.isAlive(entry)) {
                all.add(layout.decode(
                        current.words(), offset, transitions.state((int) current.words()[offset]), remaining));
            }
        }
        return all;
    }

    /** Searches for a linearization of the calls. */
    static SearchResult run(Calls calls, Object initial, BudgetMeter meter) {
        Search search = start(UnobservedCalls.drop(calls), initial, Indeterminacy.EXACT, meter);
        return search.locate(search.runUntil(Calls.NEVER, Long.MAX_VALUE));
    }

    /**
     * Processes the completions up to and including the history index {@code end}.
     *
     * @throws BudgetExceededException if that takes more than the given {@link #effort}
     */
    SearchResult runUntil(int end, long maxEffort) {
        return finished(advance(end, maxEffort));
    }

    /**
     * Like {@link #runUntil}, but leaves {@link #configurations} that also suit calls which this search does not have.
     *
     * @param sight the history index of a completion, not before {@code end}, up to which no invocation is missing;
     *     configurations that cannot get past it may be dropped
     */
    SearchResult runPartly(int end, int sight, long maxEffort) {
        if (lookahead != null) {
            lookahead.limit(sight, false);
        }
        return finished(process(end, maxEffort));
    }

    private static SearchResult finished(@Nullable SearchResult result) {
        if (result == null) {
            throw new BudgetExceededException("the search exceeded its limit of configurations");
        }
        return result;
    }

    /**
     * Returns a result of this search with the first completion that no configuration can get past. Finds that by
     * bisection if the {@link Lookahead} has made the search fail before it reached the offending read.
     */
    SearchResult locate(SearchResult early) {
        if (!early.isInvalid() || lookahead == null || lookahead.horizon() <= early.failing()) {
            return early;
        }
        int horizon = lookahead.horizon();
        int[] returns = IntStream.range(0, calls.size())
                .map(calls::returned)
                .filter(index -> index >= early.failing() && index <= horizon)
                .sorted()
                .toArray();
        int low = 0;
        int high = returns.length - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            Search shorter = new Search(calls, start, mode, meter.share(1));
            if (shorter.runUntil(returns[middle], Long.MAX_VALUE).isInvalid()) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return SearchResult.invalid(returns[low], early.states(), early.configurations());
    }

    /** Like {@link #locate}, but if the budget runs out, the result stays invalid and names a call that is involved. */
    SearchResult tryToLocate(SearchResult early) {
        try {
            return locate(early);
        } catch (BudgetExceededException _) {
            int horizon = Objects.requireNonNull(lookahead).horizon();
            return SearchResult.invalidBecauseOf(calls, calls.returnedAt(horizon));
        }
    }

    /** Returns the work done so far, in comparisons of two configurations. Roughly proportional to the time taken. */
    long effort() {
        return current.comparisons() + next.comparisons() + work.comparisons() + EFFORT_PER_CONFIGURATION * explored;
    }

    /** Returns the history index of the completion that was searched last. All earlier ones are linearizable. */
    int reached() {
        return completionIndex;
    }

    /**
     * Processes the completions up to and including the history index {@code end}. Returns null if the total
     * {@link #effort} exceeds {@code maxEffort} first; a further call with the same end then continues the search.
     */
    @Nullable SearchResult advance(int end, long maxEffort) {
        if (lookahead != null) {
            lookahead.limit(end, true);
        }
        return process(end, maxEffort);
    }

    private @Nullable SearchResult process(int end, long maxEffort) {
        for (int i = nextEvent; i < events.length; i++) {
            int call = events[i] >> 1;
            if ((events[i] & 1) == 0) {
                if (i + 1 < events.length && events[i + 1] == events[i] + 1 && applyAlone(call, end)) {
                    i++;
                } else {
                    invoke(call);
                }
                continue;
            }
            if (calls.returned(call) > end) {
                nextEvent = i;
                return SearchResult.valid(explored);
            }
            completionIndex = calls.returned(call);
            applyNewCalls();
            if (!complete(call, maxEffort)) {
                nextEvent = i;
                return null;
            }
            if (current.alive() == 0) {
                return SearchResult.invalid(
                        calls.returned(call), lookahead == null ? lastStates() : List.of(), explored);
            }
        }
        nextEvent = events.length;
        return SearchResult.valid(explored);
    }

    /**
     * Applies a call during which no other event occurs, if it needs no search: nothing else is pending, and it takes
     * the only configuration to exactly one state. Returns whether it did.
     */
    private boolean applyAlone(int call, int end) {
        if (!pending.isEmpty() || current.size() != 1 || calls.returned(call) > end) {
            return false;
        }
        long[] words = current.words();
        for (int i = layout.changes; i < layout.words; i++) {
            if (words[i] != 0) {
                return false; // In a resumed search, the call may have been applied already.
            }
        }
        int state = transitions.next((int) words[0], calls.action(call));
        if (state < 0) {
            return false;
        }
        words[0] = state;
        if ((++appliedAlone & 63) == 0) {
            meter.checkTime();
        }
        return true;
    }

    private void invoke(int call) {
        pending.add(call);
        if (calls.ok(call)) {
            newCalls.add(call);
        }
    }

    /** Applies each newly invoked call eagerly, in every configuration whose model state the call leaves unchanged. */
    private void applyNewCalls() {
        if (newCalls.isEmpty()) {
            return;
        }
        long[] words = current.words();
        for (int entry = 0; entry < current.size(); entry++) {
            if (!current.isAlive(entry)) {
                continue;
            }
            int offset = current.offset(entry);
            int state = (int) words[offset];
            for (int i = 0; i < newCalls.size(); i++) {
                int call = newCalls.get(i);
                long bit = 1L << layout.slot[call];
                // In a resumed search, a call may have been applied already.
                if ((words[offset + successors.wordOf(call, false)] & bit) == 0 && successors.isEager(state, call)) {
                    words[offset + successors.wordOf(call, true)] |= bit;
                }
            }
        }
        newCalls.clear();
    }

    /** Applies a completion. Returns false, with the current configurations unchanged, if the effort runs out. */
    private boolean complete(int call, long maxEffort) {
        int doneWord = successors.wordOf(call, false);
        long bit = 1L << layout.slot[call];
        if (allDone(doneWord, bit)) {
            clearBitInPlace(doneWord, bit);
        } else {
            successors.prepare(call);
            next.clear();
            work.clear();
            long[] words = current.words();
            for (int entry = 0; entry < current.size(); entry++) {
                if (!current.isAlive(entry)) {
                    continue;
                }
                System.arraycopy(words, current.offset(entry), base, 0, base.length);
                if ((base[doneWord] & bit) == 0) {
                    work.add(base, false);
                    continue;
                }
                base[doneWord] &= ~bit;
                next.add(base, false);
            }
            for (int entry = 0; entry < work.size(); entry++) {
                if ((entry & 63) == 0) {
                    meter.checkTime();
                }
                if (effort() > maxEffort) {
                    return false;
                }
                explored++;
                if (work.isAlive(entry)) {
                    successors.expand(entry, work, next);
                }
            }
            Configurations previous = current;
            current = next;
            next = previous;
        }
        pending.remove(call);
        return true;
    }

    /** Returns the states in which the most recently completed call could not be applied. */
    private List<Object> lastStates() {
        return IntStream.range(0, work.size())
                .map(entry -> (int) work.words()[work.offset(entry)])
                .distinct()
                .limit(SearchResult.MAX_STATES)
                .mapToObj(transitions::state)
                .toList();
    }

    private boolean allDone(int doneWord, long bit) {
        long[] words = current.words();
        for (int entry = 0; entry < current.size(); entry++) {
            if (current.isAlive(entry) && (words[current.offset(entry) + doneWord] & bit) == 0) {
                return false;
            }
        }
        return true;
    }

    private void clearBitInPlace(int doneWord, long bit) {
        long[] words = current.words();
        for (int entry = 0; entry < current.size(); entry++) {
            words[current.offset(entry) + doneWord] &= ~bit;
        }
    }
}
