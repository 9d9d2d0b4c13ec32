package io.schism.checkers.linear;

import io.schism.checkers.model.Action;
import io.schism.checkers.model.Action.Effect;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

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
 *   <li><b>Lookahead.</b> With appends, an order that an upcoming read rules out is dropped immediately
 *       ({@link AppendLookahead}).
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
    private final BudgetMeter meter;
    private final ConfigurationLayout layout;
    private final int[] events;
    private final Transitions transitions;
    private final Effect[] effects;

    // Pending ok calls. Reads are unordered; all other calls are sorted by completion.
    private int[] pendingReads = new int[16];
    private int pendingReadCount;
    private int[] pending = new int[16];
    private int pendingCount;
    private final long[] pendingOverwrites;

    // Indeterminate calls: the number invoked so far per action, and the actions for which that number is not zero.
    private final int[] available;
    private int[] indeterminateActions = new int[16];
    private int indeterminateActionCount;

    // Calls invoked since the last completion, which the configurations do not reflect yet.
    private int[] newCalls = new int[16];
    private int newCallCount;

    // Cached per state and event: the bits of pending reads that are legal, and of overwrites that change nothing.
    private long[] eagerMasks = new long[0];
    private int[] eagerMaskEvent = new int[0];
    private int eventNumber;
    private int completionIndex;
    private int unobservedState = -1;
    private Action returning = state -> List.of();

    private final @Nullable AppendLookahead lookahead;
    private final int[] lastTrial;
    private int trial;
    private Configurations current;
    private Configurations next;
    private final Configurations work;
    private final long[] base;
    private final long[] scratch;
    private long explored;
    private int appliedAlone;
    private int nextEvent;

    /** Creates a search from the given configurations, whose pending calls are the first of the calls. */
    Search(Calls calls, List<Frontier.Configuration> start, boolean greedy, BudgetMeter meter) {
        this.calls = calls;
        this.meter = meter;
        this.events = calls.events();
        this.layout = new ConfigurationLayout(calls, events, greedy);
        this.transitions = new Transitions(calls.actions(), meter);
        this.effects = calls.actions().stream().map(Action::effect).toArray(Effect[]::new);
        this.pendingOverwrites = new long[layout.free - layout.used];
        this.available = new int[calls.actions().size()];
        this.lookahead = AppendLookahead.of(calls);
        this.lastTrial = new int[calls.actions().size()];
        this.current = new Configurations(layout, meter);
        this.next = new Configurations(layout, meter);
        this.work = new Configurations(layout, meter);
        this.base = new long[layout.words];
        this.scratch = new long[layout.words];
        for (Frontier.Configuration configuration : start) {
            current.add(layout.encode(configuration, transitions.number(configuration.state())), false);
        }
    }

    /** Returns a search from the initial state. For {@code greedy}, see {@link ConfigurationLayout#covers}. */
    static Search start(Calls calls, Object initial, boolean greedy, BudgetMeter meter) {
        return new Search(calls, Frontier.initial(initial).configurations(), greedy, meter);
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
        Search search = start(UnobservedCalls.drop(calls), initial, false, meter);
        return search.locate(search.runUntil(Calls.NEVER, Long.MAX_VALUE), initial);
    }

    /**
     * Processes the completions up to and including the history index {@code end}.
     *
     * @throws BudgetExceededException if that takes more than the given {@link #effort}
     */
    SearchResult runUntil(int end, long maxEffort) {
        SearchResult result = advance(end, maxEffort);
        if (result == null) {
            throw new BudgetExceededException("the search exceeded its limit of configurations");
        }
        return result;
    }

    /**
     * Finds the end of the shortest invalid prefix by bisection. This is necessary with {@link AppendLookahead}, which
     * makes the search fail before it reaches the offending read.
     */
    SearchResult locate(SearchResult early, Object initial) {
        if (!early.isInvalid() || lookahead == null) {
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
            // Pending calls can keep their recorded actions here: lookahead is used only with reads, writes and
            // appends, writes and appends do not depend on their responses, and upTo drops pending reads.
            Calls prefix = calls.upTo(returns[middle], invocation -> calls.actionOf(calls.invokedAt(invocation)));
            if (start(UnobservedCalls.drop(prefix), initial, false, meter)
                    .runUntil(Calls.NEVER, Long.MAX_VALUE)
                    .isInvalid()) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return SearchResult.invalid(returns[low], early.states(), early.configurations());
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
     * {@link #effort} exceeds {@code maxEffort} first; a further call then continues the search.
     */
    @Nullable SearchResult advance(int end, long maxEffort) {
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
                break;
            }
            eventNumber++;
            completionIndex = calls.returned(call);
            if (lookahead != null) {
                lookahead.advance(completionIndex);
            }
            applyNewCalls();
            if (!complete(call, maxEffort)) {
                nextEvent = i;
                return null;
            }
            if (current.alive() == 0) {
                return SearchResult.invalid(calls.returned(call), lastStates(), explored);
            }
        }
        return SearchResult.valid(explored);
    }

    /**
     * Applies a call during which no other event occurs, if it needs no search: nothing else is pending, and it takes
     * the only configuration to exactly one state. Returns whether it did.
     */
    private boolean applyAlone(int call, int end) {
        if (pendingCount + pendingReadCount + indeterminateActionCount > 0
                || current.size() != 1
                || lookahead != null
                || calls.returned(call) > end) {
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
        int action = calls.action(call);
        if (!calls.ok(call)) {
            if (available[action]++ == 0) {
                indeterminateActions = ensureCapacity(indeterminateActions, indeterminateActionCount);
                indeterminateActions[indeterminateActionCount++] = action;
            }
            return;
        }
        newCalls = ensureCapacity(newCalls, newCallCount);
        newCalls[newCallCount++] = call;
        if (effects[action] == Effect.READS) {
            pendingReads = ensureCapacity(pendingReads, pendingReadCount);
            pendingReads[pendingReadCount++] = call;
            return;
        }
        if (effects[action] == Effect.OVERWRITES) {
            pendingOverwrites[layout.slot[call] >> 6] |= 1L << layout.slot[call];
        }
        pending = ensureCapacity(pending, pendingCount);
        int entry = pendingCount++;
        while (entry > 0 && calls.returned(pending[entry - 1]) > calls.returned(call)) {
            pending[entry] = pending[entry - 1];
            entry--;
        }
        pending[entry] = call;
    }

    private static int[] ensureCapacity(int[] list, int count) {
        return count < list.length ? list : Arrays.copyOf(list, count * 2);
    }

    /** Applies each newly invoked call eagerly, in every configuration whose model state the call leaves unchanged. */
    private void applyNewCalls() {
        if (newCallCount == 0) {
            return;
        }
        long[] words = current.words();
        for (int entry = 0; entry < current.size(); entry++) {
            if (!current.isAlive(entry)) {
                continue;
            }
            int offset = current.offset(entry);
            int state = (int) words[offset];
            for (int i = 0; i < newCallCount; i++) {
                int call = newCalls[i];
                long bit = 1L << layout.slot[call];
                // In a resumed search, a call may have been applied already.
                if ((words[offset + wordOf(call, false)] & bit) == 0 && isEager(state, call)) {
                    words[offset + wordOf(call, true)] |= bit;
                }
            }
        }
        newCallCount = 0;
    }

    private int wordOf(int call, boolean unseen) {
        return layout.wordOf(call, effects[calls.action(call)], unseen);
    }

    /** Applies a completion. Returns false, with the current configurations unchanged, if the effort runs out. */
    private boolean complete(int call, long maxEffort) {
        int doneWord = wordOf(call, false);
        int freeWord = wordOf(call, true);
        long bit = 1L << layout.slot[call];
        if (allDone(doneWord, bit)) {
            clearBitInPlace(doneWord, bit);
        } else {
            returning = calls.actionOf(call);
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
                    System.arraycopy(work.words(), work.offset(entry), base, 0, base.length);
                    expand(doneWord, freeWord, bit, work.isUnobserved(entry));
                }
            }
            Configurations previous = current;
            current = next;
            next = previous;
        }
        close(call);
        return true;
    }

    /** Returns the states in which the most recently completed call could not be applied. */
    private List<Object> lastStates() {
        return IntStream.range(0, work.size())
                .map(entry -> (int) work.words()[work.offset(entry)])
                .distinct()
                .limit(SearchResult.MAX_STATES)
                .mapToObj(transitions::state)
                .filter(state -> !state.equals(AppendLookahead.UNOBSERVED))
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

    private void close(int call) {
        if (effects[calls.action(call)] == Effect.READS) {
            for (int i = 0; i < pendingReadCount; i++) {
                if (pendingReads[i] == call) {
                    pendingReads[i] = pendingReads[--pendingReadCount];
                    return;
                }
            }
        }
        if (effects[calls.action(call)] == Effect.OVERWRITES) {
            pendingOverwrites[layout.slot[call] >> 6] &= ~(1L << layout.slot[call]);
        }
        // Pending calls are sorted by completion, so the completed call is the first.
        System.arraycopy(pending, 1, pending, 0, --pendingCount);
    }

    /** Generates the successors of {@code base}, a configuration in which the returning call is not yet applied. */
    private void expand(int doneWord, int freeWord, long bit, boolean unobserved) {
        if (freeWord != doneWord && (base[freeWord] & bit) != 0) {
            restore();
            scratch[freeWord] &= ~bit;
            next.add(scratch, false);
        }
        trial++;
        int state = (int) base[0];
        for (int i = 0; i < pendingCount; i++) {
            int call = pending[i];
            int action = calls.action(call);
            if ((base[wordOf(call, false)] & (1L << layout.slot[call])) != 0 || lastTrial[action] == trial) {
                continue;
            }
            lastTrial[action] = trial;
            boolean overwrites = effects[action] == Effect.OVERWRITES;
            if (overwrites && unobserved) {
                continue;
            }
            int code = next(state, action);
            if (code == Transitions.IMPOSSIBLE) {
                continue;
            }
            if (code == state && overwrites && !hasOverwriteToFree(call)) {
                continue;
            }
            for (int choice = 0; choice < choices(code); choice++) {
                restore();
                scratch[wordOf(call, false)] |= 1L << layout.slot[call];
                boolean observed = enter(choice(code, choice), overwrites) || !overwrites;
                enqueueSuccessor(doneWord, bit, !observed);
            }
        }
        for (int i = 0; i < indeterminateActionCount; i++) {
            int action = indeterminateActions[i];
            boolean overwrites = effects[action] == Effect.OVERWRITES;
            if (lastTrial[action] == trial || (overwrites && unobserved) || allApplied(action)) {
                continue;
            }
            int code = next(state, action);
            if (code == Transitions.IMPOSSIBLE || (code == state && (!overwrites || !hasOverwriteToFree(-1)))) {
                continue;
            }
            for (int choice = 0; choice < choices(code); choice++) {
                restore();
                layout.spend(scratch, action, overwrites);
                boolean observed = enter(choice(code, choice), overwrites);
                enqueueSuccessor(doneWord, bit, !observed);
            }
        }
    }

    private void restore() {
        System.arraycopy(base, 0, scratch, 0, base.length);
    }

    private int choices(int code) {
        return code >= 0 ? 1 : transitions.choices(code).length;
    }

    private int choice(int code, int number) {
        return code >= 0 ? code : transitions.choices(code)[number];
    }

    private boolean allApplied(int action) {
        return layout.spent(base, 0, action) >= available[action];
    }

    /**
     * Returns whether, in the configuration {@code base}, some pending overwrite other than {@code call} is neither
     * applied ("used") nor marked as possibly applied without being observed ("free").
     */
    private boolean hasOverwriteToFree(int call) {
        int span = pendingOverwrites.length;
        for (int i = 0; i < span; i++) {
            long bound = pendingOverwrites[i] & ~base[layout.used + i] & ~base[layout.free + i];
            if (call >= 0 && layout.slot[call] >> 6 == i) {
                bound &= ~(1L << layout.slot[call]);
            }
            if (bound != 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * Sets the model state of the working configuration {@code scratch}, and applies the pending reads that are legal
     * in that state. Returns whether any read was applied.
     */
    private boolean enter(int state, boolean overwritten) {
        scratch[0] = state;
        int span = pendingOverwrites.length;
        int masks = eagerMasks(state);
        boolean observed = false;
        for (int i = layout.reads; i < layout.used; i++) {
            long more = eagerMasks[masks + i - layout.reads] & ~scratch[i];
            observed |= more != 0;
            scratch[i] |= more;
        }
        for (int i = 0; i < span; i++) {
            long unseen = overwritten ? pendingOverwrites[i] : eagerMasks[masks + layout.used - layout.reads + i];
            scratch[layout.free + i] = (scratch[layout.free + i] | unseen) & ~scratch[layout.used + i];
        }
        return observed;
    }

    /** Returns the offset in {@link #eagerMasks} of the bits of the pending calls that leave this state unchanged. */
    private int eagerMasks(int state) {
        int width = layout.free - layout.reads;
        if (state >= eagerMaskEvent.length) {
            int capacity = Math.max(transitions.size(), eagerMaskEvent.length * 2);
            meter.allocate((8L * width + 4) * (capacity - eagerMaskEvent.length));
            eagerMaskEvent = Arrays.copyOf(eagerMaskEvent, capacity);
            eagerMasks = Arrays.copyOf(eagerMasks, Math.multiplyExact(capacity, width));
        }
        int offset = state * width;
        if (eagerMaskEvent[state] == eventNumber) {
            return offset;
        }
        eagerMaskEvent[state] = eventNumber;
        Arrays.fill(eagerMasks, offset, offset + width, 0);
        for (int i = 0; i < pendingReadCount; i++) {
            mark(offset, state, pendingReads[i]);
        }
        for (int i = 0; i < pendingCount; i++) {
            mark(offset, state, pending[i]);
        }
        return offset;
    }

    private void mark(int offset, int state, int call) {
        if (isEager(state, call)) {
            eagerMasks[offset + wordOf(call, false) - layout.reads] |= 1L << layout.slot[call];
        }
    }

    /**
     * Returns whether the call can be applied eagerly in this state. A call with {@link Effect#CHANGES} never can, even
     * if it is a no-op here, because its effect may be needed in a later state.
     */
    private boolean isEager(int state, int call) {
        int action = calls.action(call);
        return effects[action] != Effect.CHANGES && next(state, action) == state;
    }

    /** Returns the state after the action, encoded as in {@link Transitions#next}. */
    private int next(int state, int action) {
        if (state != unobservedState) {
            return transitions.next(state, action);
        }
        return switch (effects[action]) {
            case READS -> Transitions.IMPOSSIBLE;
            case CHANGES -> unobservedState;
            case OVERWRITES -> transitions.next(transitions.number(Optional.empty()), action);
        };
    }

    /**
     * Returns whether an upcoming read can no longer be satisfied from the working configuration {@code scratch}. As a
     * side effect, replaces a value that no read can observe with {@link AppendLookahead#UNOBSERVED}.
     */
    private boolean isDeadEnd(AppendLookahead ahead) {
        Object state = transitions.state((int) scratch[0]);
        int i = 0;
        for (int read = ahead.read(i); read >= 0; read = ahead.read(++i)) {
            if (!isDone(read)
                    && !ahead.isPrefixOf(state, read)
                    && !hasPrefixFromPendingWrite(ahead, read)
                    && !ahead.hasPrefixFromLaterWrite(read)) {
                return true;
            }
        }
        if (unobservedState < 0) {
            unobservedState = transitions.number(AppendLookahead.UNOBSERVED);
        }
        if (scratch[0] != unobservedState && isUnobservable(ahead, state)) {
            scratch[0] = unobservedState;
        }
        return false;
    }

    private boolean isDone(int read) {
        return calls.invoked(read) < completionIndex && (scratch[wordOf(read, false)] & (1L << layout.slot[read])) != 0;
    }

    private boolean hasPrefixFromPendingWrite(AppendLookahead ahead, int read) {
        for (int i = 0; i < pendingCount; i++) {
            Action action = calls.actionOf(pending[i]);
            if (isUnappliedWrite(pending[i]) && ahead.writesPrefixOf(action, read)) {
                return true;
            }
        }
        for (int i = 0; i < indeterminateActionCount; i++) {
            if (effects[indeterminateActions[i]] == Effect.OVERWRITES
                    && ahead.writesPrefixOf(calls.actions().get(indeterminateActions[i]), read)) {
                return true;
            }
        }
        return false;
    }

    private boolean isUnappliedWrite(int call) {
        return effects[calls.action(call)] == Effect.OVERWRITES
                && (scratch[wordOf(call, false)] & (1L << layout.slot[call])) == 0;
    }

    /**
     * Returns whether a pending write must overwrite the register value {@code state} before any read can observe that
     * value.
     */
    private boolean isUnobservable(AppendLookahead ahead, Object state) {
        int deadline = Calls.NEVER;
        for (int i = 0; i < pendingCount; i++) {
            boolean bound = isUnappliedWrite(pending[i])
                    && (scratch[wordOf(pending[i], true)] & (1L << layout.slot[pending[i]])) == 0;
            if (bound) {
                deadline = Math.min(deadline, calls.returned(pending[i]));
            }
        }
        if (deadline == Calls.NEVER) {
            return false;
        }
        for (int i = 0; i < pendingReadCount; i++) {
            if (!isDone(pendingReads[i]) && ahead.isPrefixOf(state, pendingReads[i])) {
                return false;
            }
        }
        int i = 0;
        for (int read = ahead.laterRead(i); read >= 0 && calls.invoked(read) < deadline; read = ahead.laterRead(++i)) {
            if (ahead.isPrefixOf(state, read)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Adds the working configuration {@code scratch} to the configurations for the next event if the returning call has
     * been applied in it. Otherwise queues the configuration so that more pending calls are applied to it.
     */
    private void enqueueSuccessor(int doneWord, long bit, boolean unobserved) {
        if (lookahead != null && isDeadEnd(lookahead)) {
            return;
        }
        if ((scratch[doneWord] & bit) == 0) {
            if (scratch[0] == unobservedState || returning.isStillPossible(transitions.state((int) scratch[0]))) {
                work.add(scratch, unobserved);
            }
            return;
        }
        scratch[doneWord] &= ~bit;
        next.add(scratch, false);
    }
}
