package io.schism.checkers.linear;

import static java.util.Objects.requireNonNull;

import io.schism.checkers.internal.model.BagAction;
import io.schism.checkers.internal.model.QueueAction;
import io.schism.checkers.internal.model.RegisterAction;
import io.schism.checkers.model.Action;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The values that are written to a register, or enqueued, more than once. Turns the calls into others whose values are
 * unique, which {@link UniqueRegister} and {@link QueueMonitor} decide without a search. Immutable.
 */
final class Copies {
    /** Stands for the initial state among the calls that offer a value. */
    static final int INITIAL = -1;

    /**
     * A repeated value. Each of its sources makes one copy, whose number is the position in that list.
     *
     * @param token the value, as in {@link Action#offers}
     * @param sources the calls that offer it, in invocation order
     * @param observers the calls that need it, in invocation order
     */
    record Value(Object token, List<Integer> sources, List<Integer> observers) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Value that && token.equals(that.token);
        }

        @Override
        public int hashCode() {
            return token.hashCode();
        }
    }

    /** The name of a copy, which no value of the user equals. */
    private record Copy(Object token, int number) {}

    private final Calls calls;
    private final Object initial;
    private final List<Value> values;
    private final @Nullable Value[] offered;
    private final @Nullable Value[] needed;

    private Copies(Calls calls, Object initial, List<Value> values) {
        this.calls = calls;
        this.initial = initial;
        this.values = values;
        offered = new Value[calls.size()];
        needed = new Value[calls.size()];
        for (Value value : values) {
            value.sources.stream().filter(call -> call != INITIAL).forEach(call -> offered[call] = value);
            value.observers.forEach(call -> needed[call] = value);
        }
    }

    /** Returns the copies; empty if no value repeats, or the calls are not those of a register or a queue. */
    static Optional<Copies> of(Calls calls, Object initial) {
        boolean register =
                initial instanceof Optional<?> && calls.actions().stream().allMatch(UniqueRegister::supports);
        if (!register && !QueueMonitor.supports(calls, initial)) {
            return Optional.empty();
        }
        Map<Object, Value> byToken = new LinkedHashMap<>();
        for (Object token : tokensOf(initial)) {
            byToken.computeIfAbsent(token, Copies::unused).sources.add(INITIAL);
        }
        for (int call = 0; call < calls.size(); call++) {
            for (Object token : calls.actionOf(call).offers()) {
                byToken.computeIfAbsent(token, Copies::unused).sources.add(call);
            }
        }
        byToken.values().removeIf(value -> value.sources.size() < 2);
        for (int call = 0; call < calls.size(); call++) {
            List<Object> needs = calls.actionOf(call).needs();
            Value value = needs == null || needs.isEmpty() ? null : byToken.get(needs.getFirst());
            if (value != null) {
                value.observers.add(call);
            }
        }
        return byToken.isEmpty()
                ? Optional.empty()
                : Optional.of(new Copies(calls, initial, List.copyOf(byToken.values())));
    }

    private static Value unused(Object token) {
        return new Value(token, new ArrayList<>(1), new ArrayList<>(0));
    }

    private static List<Object> tokensOf(Object state) {
        return state instanceof Optional<?> ? List.of(state) : QueueMonitor.elementsOf(state);
    }

    List<Value> values() {
        return values;
    }

    /** Returns the repeated value that a call offers, or null. */
    @Nullable Value offeredBy(int call) {
        return offered[call];
    }

    /** Returns the repeated value that a call needs, or null. */
    @Nullable Value neededBy(int call) {
        return needed[call];
    }

    /** Returns whether a write replaces the value before it, as opposed to an enqueue. */
    boolean overwrite() {
        return initial instanceof Optional<?>;
    }

    /**
     * Returns the violations of the calls in which the copies of some values are numbered, and all other repeated
     * values are left out.
     *
     * <p>Numbering makes the problem harder: erase the numbers in a linearization, and it stays legal. Leaving out makes
     * it easier: a queue's other elements keep their order, and a register loses only conditions.
     *
     * @param copyOf for each observer of a numbered value, the copy that it observes
     * @param limit the number of violations after which to stop
     */
    List<SearchResult> violations(Predicate<Value> numbered, int[] copyOf, int limit) {
        Map<Integer, Object> offers = new HashMap<>();
        Map<Object, List<Object>> initialCopies = new HashMap<>();
        for (Value value : values) {
            List<Object> atStart = new ArrayList<>();
            for (int copy = 0; copy < value.sources.size(); copy++) {
                if (value.sources.get(copy) != INITIAL) {
                    offers.put(value.sources.get(copy), new Copy(value.token, copy));
                } else if (overwrite() || numbered.test(value)) {
                    atStart.add(new Copy(value.token, copy));
                }
            }
            initialCopies.put(value.token, atStart);
        }
        List<Action> actions = new ArrayList<>(calls.actions());
        int[] numbers = IntStream.range(0, calls.size()).map(calls::action).toArray();
        BitSet kept = new BitSet();
        for (int call = 0; call < calls.size(); call++) {
            Value need = needed[call];
            Value offer = offered[call];
            Action action = calls.actionOf(call);
            if (need != null || offer != null) {
                Object observed = need == null ? null : new Copy(need.token, copyOf[call]);
                action = renamed(action, observed, offers.get(call));
                if (need != null ? !numbered.test(need) : !overwrite() && !numbered.test(offer)) {
                    if (!(action instanceof RegisterAction.CompareAndSet change)) {
                        continue;
                    }
                    action = new RegisterAction.Write(change.to());
                }
                numbers[call] = actions.size();
                actions.add(action);
            }
            kept.set(call);
        }
        Calls unique = calls.withTable(actions, numbers).restricted(kept);
        List<Object> start = new ArrayList<>();
        for (Object token : tokensOf(initial)) {
            List<Object> named = initialCopies.get(token);
            if (named == null) {
                start.add(token);
            } else if (!named.isEmpty()) {
                start.add(overwrite() ? Optional.of(named.removeFirst()) : named.removeFirst());
            }
        }
        return overwrite()
                ? UniqueRegister.violations(unique, (Optional<?>) start.getFirst(), limit)
                : QueueMonitor.violations(unique, start, initial instanceof List<?>, limit);
    }

    /** Returns an action with other names for the value that it needs and the one that it offers; null keeps a name. */
    private static Action renamed(Action action, @Nullable Object need, @Nullable Object offer) {
        return switch (action) {
            case RegisterAction.Read _ -> new RegisterAction.Read(need);
            case RegisterAction.Write _ -> new RegisterAction.Write(offer);
            case RegisterAction.CompareAndSet change ->
                new RegisterAction.CompareAndSet(
                        need == null ? change.from() : need, offer == null ? change.to() : offer);
            case QueueAction.Enqueue _ -> new QueueAction.Enqueue(requireNonNull(offer));
            case QueueAction.Dequeue _ -> new QueueAction.Dequeue(requireNonNull(need));
            case BagAction.Enqueue _ -> new BagAction.Enqueue(requireNonNull(offer));
            case BagAction.Dequeue _ -> new BagAction.Dequeue(requireNonNull(need));
            default -> throw new IllegalArgumentException(action + " has no value");
        };
    }
}
