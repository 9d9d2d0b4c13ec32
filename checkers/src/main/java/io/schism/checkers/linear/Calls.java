package io.schism.checkers.linear;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Action.Effect;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import io.schism.checkers.model.NullRead;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The relevant calls on one key, numbered in invocation order. A call is an invocation paired with its completion.
 * Failed calls, indeterminate reads and calls that the model ignores are excluded. Immutable.
 */
final class Calls {
    /** The completion index of an indeterminate call, which is later than every other index. */
    static final int NEVER = Integer.MAX_VALUE;

    private final List<Action> actions;
    private final int[] action;
    private final int[] invoked;
    private final int[] returned;

    /**
     * Creates calls from parallel arrays.
     *
     * @param actions the distinct actions
     * @param action for each call, the index of its action in {@code actions}
     * @param invoked for each call, the history index of its invocation
     * @param returned for each call, the history index of its {@code ok}, or {@link #NEVER} if it is indeterminate
     */
    Calls(List<Action> actions, int[] action, int[] invoked, int[] returned) {
        this.actions = actions;
        this.action = action;
        this.invoked = invoked;
        this.returned = returned;
    }

    /**
     * Reads calls from a history.
     *
     * @param indexes the history indexes of the invocations, ascending
     * @param count the number of valid entries in {@code indexes}
     * @throws NotInModelException if the model does not support one of the calls
     */
    static Calls of(History history, int[] indexes, int count, Model model, NullRead nullRead) {
        Map<Action, Integer> actionIds = new HashMap<>();
        List<Action> actions = new ArrayList<>();
        int[] action = new int[count];
        int[] invoked = new int[count];
        int[] returned = new int[count];
        int size = 0;
        for (int i = 0; i < count; i++) {
            int index = indexes[i];
            Operation invocation = history.get(index);
            int pair = history.pairOf(index);
            boolean completed = pair != History.NONE && history.get(pair).type() != Operation.Type.INFO;
            Action parsedAction = toAction(invocation, completed ? history.get(pair) : null, model, nullRead);
            if (parsedAction == null) {
                continue;
            }
            Integer number = actionIds.putIfAbsent(parsedAction, actions.size());
            if (number == null) {
                number = actions.size();
                actions.add(parsedAction);
            }
            action[size] = number;
            invoked[size] = index;
            returned[size] = completed ? pair : NEVER;
            size++;
        }
        return new Calls(
                actions, Arrays.copyOf(action, size), Arrays.copyOf(invoked, size), Arrays.copyOf(returned, size));
    }

    /**
     * Returns the action of a call, or null if the call is irrelevant.
     *
     * @param completion the {@code ok} completion or the failed precondition; null if the call is indeterminate
     * @throws NotInModelException if the model does not support the call
     */
    static @Nullable Action toAction(
            Operation invocation, @Nullable Operation completion, Model model, NullRead nullRead) {
        try {
            if (completion != null && completion.failedPrecondition()) {
                return model.toFailedAction(
                        new Call(invocation.process(), invocation.f(), invocation.value(), null, true, nullRead));
            }
            Action action = model.toAction(new Call(
                    invocation.process(),
                    invocation.f(),
                    invocation.value(),
                    completion == null ? null : completion.value(),
                    completion != null,
                    nullRead));
            return action != null && completion == null && action.effect() == Effect.READS ? null : action;
        } catch (NotInModelException e) {
            throw new NotInModelException("operation " + invocation.index() + ": " + e.getMessage());
        }
    }

    /** Returns the number of calls. */
    int size() {
        return action.length;
    }

    /** Returns the distinct actions. */
    List<Action> actions() {
        return actions;
    }

    /** Returns the index of the call's action in {@link #actions()}. */
    int action(int call) {
        return action[call];
    }

    /** Returns the history index of the call's invocation. */
    int invoked(int call) {
        return invoked[call];
    }

    /** Returns the history index of the call's {@code ok}, or {@link #NEVER} if the call is indeterminate. */
    int returned(int call) {
        return returned[call];
    }

    Action actionOf(int call) {
        return actions.get(action[call]);
    }

    /**
     * Returns true if the call completed with {@code ok} or a failed precondition, and false if it is indeterminate.
     */
    boolean ok(int call) {
        return returned[call] != NEVER;
    }

    /** Returns the number of distinct actions among the indeterminate calls invoked before a history index. */
    long distinctIndeterminate(int before) {
        return IntStream.range(0, invokedBefore(before))
                .filter(call -> !ok(call))
                .map(this::action)
                .distinct()
                .count();
    }

    /** Returns the call that completed at the given history index. */
    int returnedAt(int index) {
        for (int call = 0; call < size(); call++) {
            if (returned[call] == index) {
                return call;
            }
        }
        throw new IllegalArgumentException("no call completed at index " + index);
    }

    /**
     * Returns all events in history order, encoded as {@code call * 2} for an invocation and {@code call * 2 + 1} for a
     * completion.
     */
    int[] events() {
        int[] ok = new int[size()];
        int returns = 0;
        for (int call = 0; call < size(); call++) {
            if (ok(call)) {
                ok[returns++] = call;
            }
        }
        // Calls complete almost in invocation order, so insertion sort is linear in the length of the history and
        // quadratic only in its concurrency.
        for (int i = 1; i < returns; i++) {
            int call = ok[i];
            int slot = i;
            while (slot > 0 && returned[ok[slot - 1]] > returned[call]) {
                ok[slot] = ok[slot - 1];
                slot--;
            }
            ok[slot] = call;
        }
        int[] events = new int[size() + returns];
        int next = 0;
        int end = 0;
        for (int i = 0; i < events.length; i++) {
            boolean invocation = next < size() && (end == returns || invoked[next] < returned[ok[end]]);
            events[i] = invocation ? 2 * next++ : 2 * ok[end++] + 1;
        }
        return events;
    }

    /**
     * Returns the prefix that ends with the completion at the given history index. Calls still pending there become
     * indeterminate. Every prefix of a linearizable history is linearizable.
     *
     * @param pendingAction maps the invocation index of a pending call to its action without a response, or to null if
     *     the call can be ignored
     */
    Calls upTo(int index, IntFunction<@Nullable Action> pendingAction) {
        BitSet kept = new BitSet();
        BitSet pending = new BitSet();
        Map<Integer, Action> replacements = new HashMap<>();
        for (int call = 0; call < size() && invoked[call] < index; call++) {
            if (returned[call] <= index) {
                kept.set(call);
                continue;
            }
            Action action = ok(call) ? pendingAction.apply(invoked[call]) : actionOf(call);
            if (action != null && action.effect() != Effect.READS) {
                replacements.put(kept.cardinality(), action);
                kept.set(call);
                pending.set(call);
            }
        }
        return restricted(kept, pending).with(replacements);
    }

    /** Returns a copy that contains only the given calls. */
    Calls restricted(BitSet kept) {
        return restricted(kept, new BitSet());
    }

    private Calls restricted(BitSet kept, BitSet indeterminate) {
        int size = kept.cardinality();
        int[] action = new int[size];
        int[] invoked = new int[size];
        int[] returned = new int[size];
        int slot = 0;
        for (int call = kept.nextSetBit(0); call >= 0; call = kept.nextSetBit(call + 1)) {
            action[slot] = this.action[call];
            invoked[slot] = this.invoked[call];
            returned[slot] = indeterminate.get(call) ? NEVER : this.returned[call];
            slot++;
        }
        return new Calls(actions, action, invoked, returned);
    }

    /** Returns a compacted copy that contains only the given calls, in time proportional to their number. */
    Calls select(int[] ascending) {
        int size = ascending.length;
        Calls selected = new Calls(new ArrayList<>(size), new int[size], new int[size], new int[size]);
        for (int slot = 0; slot < size; slot++) {
            selected.actions.add(actionOf(ascending[slot]));
            selected.action[slot] = slot;
            selected.invoked[slot] = invoked[ascending[slot]];
            selected.returned[slot] = returned[ascending[slot]];
        }
        return selected.compacted();
    }

    /** Returns a copy whose action table has no unused or duplicate entries. */
    Calls compacted() {
        int[] renumbered = new int[actions.size()];
        Arrays.fill(renumbered, -1);
        Map<Action, Integer> actionIds = new HashMap<>();
        List<Action> occurring = new ArrayList<>();
        int[] action = new int[size()];
        for (int call = 0; call < size(); call++) {
            int number = this.action[call];
            if (renumbered[number] < 0) {
                renumbered[number] = actionIds.computeIfAbsent(actions.get(number), any -> occurring.size());
                if (renumbered[number] == occurring.size()) {
                    occurring.add(actions.get(number));
                }
            }
            action[call] = renumbered[number];
        }
        return new Calls(occurring, action, invoked, returned);
    }

    /** Returns a copy in which some actions are replaced. {@code replacements} maps a call to its new action. */
    Calls with(Map<Integer, Action> replacements) {
        // Hashing is costly for a read of a large set, so only the kinds of actions that change are compared.
        Set<Class<?>> changed = new HashSet<>();
        replacements.forEach((call, replacement) -> {
            if (!replacement.equals(actionOf(call))) {
                changed.add(replacement.getClass());
            }
        });
        int[] renumbered = new int[actions.size()];
        Arrays.fill(renumbered, -1);
        Map<Action, Integer> actionIds = new HashMap<>();
        List<Action> distinct = new ArrayList<>();
        int[] numbers = new int[size()];
        for (int call = 0; call < size(); call++) {
            Action callAction = changed.isEmpty() ? actionOf(call) : replacements.getOrDefault(call, actionOf(call));
            if (changed.contains(callAction.getClass())) {
                numbers[call] = actionIds.computeIfAbsent(callAction, any -> distinct.size());
            } else {
                renumbered[action[call]] = renumbered[action[call]] < 0 ? distinct.size() : renumbered[action[call]];
                numbers[call] = renumbered[action[call]];
            }
            if (numbers[call] == distinct.size()) {
                distinct.add(callAction);
            }
        }
        return new Calls(distinct, numbers, invoked, returned);
    }

    /** Returns the same calls with other actions, as in the constructor. The table may have duplicates. */
    Calls withTable(List<Action> table, int[] numbers) {
        return new Calls(table, numbers, invoked, returned);
    }

    /** Returns the call invoked at the given history index, or a negative number if there is none. */
    int invokedAt(int index) {
        return Arrays.binarySearch(invoked, index);
    }

    /** Returns the number of calls invoked before the given history index. */
    int invokedBefore(int index) {
        int slot = Arrays.binarySearch(invoked, index);
        return slot >= 0 ? slot : -slot - 1;
    }
}
