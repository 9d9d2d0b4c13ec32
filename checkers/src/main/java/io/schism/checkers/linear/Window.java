package io.schism.checkers.linear;

import io.schism.checkers.linear.Frontier.Call;
import io.schism.checkers.linear.Frontier.Configuration;
import io.schism.checkers.model.Action;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One step of the incremental search on a key: from a {@link Frontier}, over the calls invoked before a <em>cut</em>,
 * to the frontier at that cut. The outcome of every such call must be known. A series of windows finds the same
 * configurations as one search, wherever the cuts are.
 *
 * <p>A {@link Lookahead} sees nothing beyond the cut, so near the cut it would have to keep every order. Such a window
 * takes its frontier earlier, and overlaps the next one. It still goes on to the cut. That shows that the reads for
 * which configurations were dropped are legal, so the next window can tell exactly where a violation is.
 */
final class Window {
    /** The pending calls of the previous frontier, followed by the new calls. */
    private final List<Call> calls;

    private final Frontier start;
    private final long cut;

    /**
     * Creates a window.
     *
     * @param added the calls invoked before the cut that are not part of {@code start}, in invocation order
     * @param cut the position before which completions are checked
     */
    Window(Frontier start, List<Call> added, long cut) {
        this.start = start;
        this.cut = cut;
        this.calls = new ArrayList<>(start.pending().size() + added.size());
        calls.addAll(start.pending());
        calls.addAll(added);
    }

    /** The result of a window. */
    sealed interface WindowResult {}

    /**
     * The calls are linearizable up to the cut.
     *
     * @param unused the indeterminate calls that have taken effect in no configuration and were left out of the
     *     frontier
     * @param spent the indeterminate calls that have taken effect in every configuration and were left out too
     */
    record Passed(Frontier frontier, List<Call> unused, List<Call> spent) implements WindowResult {}

    /** No configuration allows the completion of this call. */
    record Failed(Call call) implements WindowResult {}

    /**
     * Searches the window.
     *
     * @param resume the position at which to take the frontier, at most the cut
     * @param greedy whether to trade completeness for speed; see {@link ConfigurationLayout#covers}
     * @param keepUnused whether unused indeterminate calls stay in the frontier
     * @throws BudgetMeter.BudgetExceededException if the window needs too many configurations
     */
    WindowResult search(long resume, boolean greedy, boolean keepUnused, Thresholds.Effort limit, BudgetMeter meter) {
        Calls numbered = numbered(calls);
        BitSet remaining = new BitSet();
        int pause = -1;
        int end = -1;
        for (int number = 0; number < calls.size(); number++) {
            Call call = calls.get(number);
            if (call.returned() < resume) {
                pause = Math.max(pause, numbered.returned(number));
            } else if (call.invoked() < resume) {
                remaining.set(number);
            }
            if (call.returned() < cut) {
                end = Math.max(end, numbered.returned(number));
            }
        }
        Indeterminacy mode = greedy ? Indeterminacy.GREEDY : Indeterminacy.EXACT;
        Search search = new Search(numbered, start.configurations(), mode, meter);
        long effort = limit.forCalls(calls.size());
        SearchResult result = search.runPartly(pause, end, effort);
        if (!result.isInvalid()) {
            Passed passed = passed(remaining, search.configurations(remaining), keepUnused);
            result = search.runUntil(end, effort);
            if (!result.isInvalid()) {
                return passed;
            }
        }
        int failing = (greedy ? result : search.locate(result)).failing();
        return new Failed(calls.get(numbered.returnedAt(failing)));
    }

    /**
     * Returns whether a {@link Refutation} confirms the failure of a greedy search.
     *
     * @param forgotten the indeterminate calls outside this window that an exact search might still have available
     * @param from the position of the first invocation after the previous cut
     */
    boolean refutes(Failed failed, List<Call> forgotten, long from, BudgetMeter meter) {
        List<Call> all = new ArrayList<>(forgotten);
        all.addAll(calls);
        all.sort(Comparator.comparingLong(Call::invoked));
        int firstAnchor =
                (int) all.stream().filter(call -> call.invoked() < from).count();
        try {
            return new Refutation(numbered(all), meter).endingWith(all.indexOf(failed.call), firstAnchor) != null;
        } catch (BudgetMeter.BudgetExceededException e) {
            return false;
        }
    }

    /** Builds the frontier without the indeterminate calls on which all configurations agree. */
    private Passed passed(BitSet remaining, List<Configuration> configurations, boolean keepUnused) {
        BitSet inAll = (BitSet) remaining.clone();
        BitSet inAny = new BitSet();
        for (Configuration configuration : configurations) {
            inAll.and(configuration.applied());
            inAny.or(configuration.applied());
        }
        List<Call> pending = new ArrayList<>();
        List<Call> unused = new ArrayList<>();
        List<Call> spent = new ArrayList<>();
        BitSet kept = new BitSet();
        for (int number = remaining.nextSetBit(0); number >= 0; number = remaining.nextSetBit(number + 1)) {
            Call call = calls.get(number);
            if (!call.ok() && !inAny.get(number) && !keepUnused) {
                unused.add(call);
            } else if (call.ok() || !inAll.get(number)) {
                pending.add(call);
                kept.set(number);
            } else {
                spent.add(call);
            }
        }
        List<Configuration> renumbered = new ArrayList<>(configurations.size());
        for (Configuration each : configurations) {
            renumbered.add(new Configuration(each.state(), select(each.applied(), kept), select(each.free(), kept)));
        }
        return new Passed(new Frontier(List.copyOf(pending), List.copyOf(renumbered)), unused, spent);
    }

    /** Returns the bits at the kept positions, moved together. */
    private static BitSet select(BitSet bits, BitSet kept) {
        BitSet selected = new BitSet(0);
        int next = 0;
        for (int bit = kept.nextSetBit(0); bit >= 0; bit = kept.nextSetBit(bit + 1)) {
            selected.set(next++, bits.get(bit));
        }
        return selected;
    }

    /**
     * Converts calls to the form that the algorithms take, in the same order. The calls must be in invocation order,
     * except for those at the start that were invoked before any of the calls returned.
     */
    static Calls numbered(List<Call> calls) {
        int size = calls.size();
        long firstReturn = Call.NEVER;
        for (int call = 0; call < size; call++) {
            firstReturn = Math.min(firstReturn, calls.get(call).returned());
        }
        // Calls invoked before the first completion are concurrent, so their positions are replaced by their numbers.
        // That keeps the positions within an int, however old an indeterminate call is.
        long offset = size - firstReturn;
        Map<Action, Integer> actionIds = new HashMap<>();
        List<Action> actions = new ArrayList<>();
        int[] action = new int[size];
        int[] invoked = new int[size];
        int[] returned = new int[size];
        for (int number = 0; number < size; number++) {
            Call call = calls.get(number);
            Integer id = actionIds.get(call.action());
            if (id == null) {
                id = actions.size();
                actionIds.put(call.action(), id);
                actions.add(call.action());
            }
            action[number] = id;
            invoked[number] = call.invoked() < firstReturn ? number : Math.toIntExact(call.invoked() + offset);
            returned[number] = call.ok() ? Math.toIntExact(call.returned() + offset) : Calls.NEVER;
        }
        return new Calls(actions, action, invoked, returned);
    }
}
