package io.schism.checkers.linear;

import io.schism.checkers.model.Action;
import io.schism.checkers.model.Action.Effect;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Looks for one linearization depth first (Wing and Gong, <i>Testing and verifying concurrent objects</i>, JPDC 17,
 * 1993), and proves only that calls are valid. It suits calls whose responses leave little choice, as versions do. An
 * indeterminate call is tried only where no {@code ok} call is legal, and the latest first, because most take effect
 * soon or never. Single use; not thread-safe.
 */
final class Witness {
    // The limit of the search, in calls that are considered.
    private static final long MAX_WORK = 100_000;
    private static final long MAX_WORK_PER_CALL = 200;

    /** A state, the calls that are legal in it, and the number of the one that was applied. */
    private record Choice(Object state, List<Integer> options, int taken) {
        int call() {
            return options.get(taken);
        }
    }

    private final Calls calls;

    // The calls that have not been applied, and the history indexes of their completions.
    private final NavigableSet<Integer> ok = new TreeSet<>();
    private final NavigableSet<Integer> indeterminate = new TreeSet<>();
    private final NavigableSet<Integer> completions = new TreeSet<>();

    private long work;

    private Witness(Calls calls) {
        this.calls = calls;
        for (int call = 0; call < calls.size(); call++) {
            restore(call);
        }
    }

    /** Returns true if a linearization was found, and false if there is none or it is too hard to find. */
    static boolean exists(Calls calls, Object initial, BudgetMeter meter) {
        return new Witness(calls).search(initial, meter);
    }

    private boolean search(Object initial, BudgetMeter meter) {
        Deque<Choice> path = new ArrayDeque<>();
        Object state = initial;
        while (!ok.isEmpty() && work < MAX_WORK + MAX_WORK_PER_CALL * calls.size()) {
            meter.checkTime();
            Choice choice = new Choice(state, options(state), 0);
            while (choice.taken == choice.options.size()) {
                if (path.isEmpty()) {
                    return false;
                }
                Choice last = path.pop();
                restore(last.call());
                choice = new Choice(last.state, last.options, last.taken + 1);
            }
            path.push(choice);
            (calls.ok(choice.call()) ? ok : indeterminate).remove(choice.call());
            completions.remove(calls.returned(choice.call()));
            state = calls.actionOf(choice.call()).after(choice.state).get(0);
        }
        return ok.isEmpty();
    }

    private void restore(int call) {
        if (calls.ok(call)) {
            ok.add(call);
            completions.add(calls.returned(call));
        } else {
            indeterminate.add(call);
        }
    }

    /** Returns the calls to try next. They are legal, and no remaining call completed before their invocation. */
    private List<Integer> options(Object state) {
        int invoked = calls.invokedBefore(completions.first());
        List<Integer> options = new ArrayList<>(1);
        for (int call : ok.headSet(invoked)) {
            work++;
            Action action = calls.actionOf(call);
            if (!action.isStillPossible(state)) {
                return List.of();
            }
            if (!action.after(state).isEmpty()) {
                if (action.effect() == Effect.READS) {
                    return List.of(call);
                }
                options.add(call);
            }
        }
        if (options.isEmpty()) {
            BitSet tried = new BitSet();
            for (int call : indeterminate.headSet(invoked, false).descendingSet()) {
                work++;
                List<Object> after = calls.actionOf(call).after(state);
                if (!tried.get(calls.action(call)) && !after.isEmpty() && !after.contains(state)) {
                    tried.set(calls.action(call));
                    options.add(call);
                }
            }
        }
        return options;
    }
}
