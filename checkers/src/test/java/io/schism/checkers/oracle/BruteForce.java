package io.schism.checkers.oracle;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks a history directly from the definition of its guarantee, by trying every subset of the indeterminate calls in
 * every order that the guarantee allows. Its only shortcut is to visit no position twice. Shares no code with the
 * checkers, not even the models (see {@link ReferenceModel}).
 */
public final class BruteForce {
    private static final int MAX_POSITIONS = 30_000;
    private static final int NEVER = Integer.MAX_VALUE;
    private static final Set<String> READS = Set.of("read", "get", "contains");

    /** The history has too many orders to try them all. */
    public static final class TooManyOrdersException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** A call that took effect or may have. An indeterminate one has no completion, and ends {@link #NEVER}. */
    private record Interval(
            Operation invocation, int from, @Nullable Operation completion, int to) {}

    /**
     * The calls that have taken effect, and the state of each key after them.
     *
     * @param observed the state in which the observer took effect, once it has
     */
    private record Position(
            BitSet used,
            Map<@Nullable Object, ReferenceModel> states,
            @Nullable ReferenceModel observed) {}

    private final List<Interval> calls;
    private final ReferenceModel start;
    private final boolean realTime;
    private final Set<Position> visited = new HashSet<>();

    /** A call that is legal in every state and changes none. */
    private final @Nullable Interval observer;

    private BruteForce(List<Interval> calls, ReferenceModel start, boolean realTime, @Nullable Interval observer) {
        this.calls = calls;
        this.start = start;
        this.realTime = realTime;
        this.observer = observer;
    }

    /** Returns whether the calls on each key have a legal order that respects real time. */
    public static boolean linearizable(History history, ReferenceModel start) {
        Map<@Nullable Object, List<Interval>> byKey = new HashMap<>();
        for (Interval call : intervals(history)) {
            byKey.computeIfAbsent(call.invocation.key(), _ -> new ArrayList<>()).add(call);
        }
        return byKey.values().stream().allMatch(calls -> new BruteForce(calls, start, true, null).anyOrder(_ -> true));
    }

    /** Returns whether the calls that did not fail have one legal order that respects the order of each process. */
    public static boolean sequentiallyConsistent(History history, ReferenceModel start) {
        List<Interval> calls = intervals(history);
        calls.removeIf(call -> call.completion != null && call.completion.type() == Operation.Type.FAIL);
        return new BruteForce(calls, start, false, null).anyOrder(_ -> true);
    }

    /** Returns the states that the call that completes last could have observed, regardless of what it returned. */
    public static Set<ReferenceModel> observableStates(History history, ReferenceModel start) {
        List<Interval> calls = intervals(history);
        Interval last = calls.stream()
                .filter(call -> call.completion != null)
                .reduce((one, other) -> one.to > other.to ? one : other)
                .orElseThrow();
        Set<ReferenceModel> observable = new HashSet<>();
        new BruteForce(calls, start, true, last).anyOrder(end -> {
            observable.add(Objects.requireNonNull(end.observed));
            return false;
        });
        return observable;
    }

    /** Returns the calls in the order of their invocations, without those that neither changed nor saw anything. */
    private static List<Interval> intervals(History history) {
        List<Interval> calls = new ArrayList<>();
        Map<Integer, Integer> nextOfProcess = new HashMap<>();
        for (int from = history.size() - 1; from >= 0; from--) {
            Operation invocation = history.get(from);
            Integer to = nextOfProcess.put(invocation.process(), from);
            if (invocation.type() != Operation.Type.INVOKE) {
                continue;
            }
            Operation end = to == null ? null : history.get(to);
            if (end == null || end.type() == Operation.Type.INFO) {
                if (!READS.contains(invocation.f())) {
                    calls.addFirst(new Interval(invocation, from, null, NEVER));
                }
            } else if (end.type() == Operation.Type.OK || end.errorKind() == ErrorKind.PRECONDITION_FAILED) {
                calls.addFirst(new Interval(invocation, from, end, to));
            }
        }
        return calls;
    }

    /** Returns whether some legal order of all completed calls, and of any indeterminate ones, ends as wanted. */
    private boolean anyOrder(Predicate<Position> wanted) {
        return search(new Position(new BitSet(), new HashMap<>(), null), wanted);
    }

    private boolean search(Position position, Predicate<Position> wanted) {
        if (!visited.add(position)) {
            return false;
        }
        if (visited.size() > MAX_POSITIONS) {
            throw new TooManyOrdersException();
        }
        List<Integer> ready = ready(position.used);
        if (ready.stream().allMatch(call -> calls.get(call).completion == null)) {
            return wanted.test(position);
        }
        for (int number : ready) {
            Interval call = calls.get(number);
            ReferenceModel state = position.states.getOrDefault(call.invocation.key(), start);
            for (ReferenceModel next : after(state, call)) {
                BitSet used = (BitSet) position.used.clone();
                used.set(number);
                Map<@Nullable Object, ReferenceModel> states = new HashMap<>(position.states);
                states.put(call.invocation.key(), next);
                if (search(new Position(used, states, call == observer ? state : position.observed), wanted)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns the unused calls that no unused call must precede, the completed ones first. */
    private List<Integer> ready(BitSet used) {
        List<Integer> completed = new ArrayList<>();
        List<Integer> indeterminate = new ArrayList<>();
        Set<Integer> waitingProcesses = new HashSet<>();
        int deadline = NEVER;
        for (int number = used.nextClearBit(0); number < calls.size(); number = used.nextClearBit(number + 1)) {
            Interval call = calls.get(number);
            if (realTime ? call.from < deadline : !waitingProcesses.contains(call.invocation.process())) {
                (call.completion == null ? indeterminate : completed).add(number);
            }
            if (call.completion != null) {
                deadline = Math.min(deadline, call.to);
                waitingProcesses.add(call.invocation.process());
            }
        }
        completed.addAll(indeterminate);
        return completed;
    }

    private List<ReferenceModel> after(ReferenceModel state, Interval call) {
        if (call == observer) {
            return List.of(state);
        }
        return call.completion != null && call.completion.type() == Operation.Type.FAIL
                ? ReferenceModel.when(state.rejects(call.invocation), state)
                : state.after(call.invocation, call.completion);
    }
}
