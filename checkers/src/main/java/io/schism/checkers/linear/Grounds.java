package io.schism.checkers.linear;

import io.schism.checkers.Amounts;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Literal;
import io.schism.checkers.history.Operation;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Action.Effect;
import io.schism.checkers.model.BagAction;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.model.QueueAction;
import io.schism.checkers.model.SetAction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a call is not linearizable, in cases where a few calls from the key's history prove it. For example,
 * the value it returned was never written or had already been overwritten.
 *
 * @param anomaly the name of the anomaly, which starts the violation message
 * @param sentence the reason, as a clause that follows "but"; null if there is no simple reason
 * @param deciding the history indexes of the invocations that prove the violation
 * @param beside the history indexes of failed or later invocations that are shown for context
 * @param replacedBy the history index of the invocation that overwrote the observed value, or {@link History#NONE}
 */
record Grounds(
        String anomaly, @Nullable String sentence, List<Integer> deciding, List<Integer> beside, int replacedBy) {
    /** The anomaly name to use if no more specific one applies. */
    static final String NOT_LINEARIZABLE = "Not linearizable";

    private static final int MOST_DECIDING = 12;

    private static Grounds of(String anomaly, String sentence, int... calls) {
        return new Grounds(anomaly, sentence, IntStream.of(calls).boxed().toList(), List.of(), History.NONE);
    }

    private static Grounds unexplained(List<Integer> deciding) {
        return new Grounds(NOT_LINEARIZABLE, null, deciding, List.of(), History.NONE);
    }

    /** Finds the reason why one call, the target, is not linearizable. Not thread-safe. */
    static final class Finder {
        private final History history;
        private final Model model;
        private final Object initial;
        private final @Nullable Object key;
        private final Calls calls;
        private final int target;
        private final Action found;
        private final Wording wording;

        /**
         * Creates a finder.
         *
         * @param calls all calls on the key
         * @param failing the history index of the target's completion
         */
        Finder(History history, Model model, Object initial, @Nullable Object key, Calls calls, int failing) {
            this.history = history;
            this.model = model;
            this.initial = initial;
            this.key = key;
            this.calls = calls;
            this.target = calls.returnedAt(failing);
            this.found = calls.actionOf(target);
            this.wording = new Wording(history, model, key);
        }

        Grounds find() {
            Grounds best = unexplained(List.of());
            if (found.impossible() != null) {
                return best;
            }
            if (calls.actions().stream().anyMatch(action -> action.needs() == null)) {
                return best; // Values can arise without being written, e.g. by appends.
            }
            for (Object token : Objects.requireNonNull(found.needs())) {
                if (found.offers().contains(token)) {
                    continue; // The call may have observed its own write.
                }
                Grounds grounds = missing(token);
                if (grounds == null) {
                    grounds =
                            found instanceof QueueAction || found instanceof BagAction ? taken(token) : replaced(token);
                }
                if (grounds.sentence != null) {
                    return grounds;
                }
                best = grounds.deciding.size() > best.deciding.size() ? grounds : best;
            }
            Grounds there = found instanceof SetAction ? lacking() : waiting();
            return there == null ? best : there;
        }

        private int[] those(IntPredicate which) {
            return IntStream.range(0, calls.size())
                    .filter(call -> call != target)
                    .filter(which)
                    .toArray();
        }

        private boolean begunByThen(int call) {
            return calls.invoked(call) < calls.returned(target);
        }

        /**
         * Explains a value that no successful or pending call had written when the target returned, or returns null.
         */
        private @Nullable Grounds missing(Object token) {
            int[] offers = those(call -> calls.actionOf(call).offers().contains(token));
            if (found.has(initial, token) || IntStream.of(offers).anyMatch(this::begunByThen)) {
                return null;
            }
            String value = Wording.token(token);
            boolean reads = found.effect() == Effect.READS;
            if (offers.length > 0) {
                int first = calls.invoked(offers[0]);
                return new Grounds(
                        reads ? "Future read" : NOT_LINEARIZABLE,
                        value + " had not been " + wording.written(found) + " yet; the first operation to do so, "
                                + wording.call(first) + ", was invoked later",
                        List.of(),
                        List.of(first),
                        History.NONE);
            }
            String never = value + " was never " + wording.written(found);
            List<Integer> failed = failed(token);
            if (!failed.isEmpty()) {
                int last = failed.get(failed.size() - 1);
                return new Grounds(
                        reads ? "Aborted read" : NOT_LINEARIZABLE,
                        never + ": " + wording.call(last) + " failed"
                                + (failed.size() == 1 ? "" : ", as did every other attempt"),
                        List.of(),
                        List.of(last),
                        History.NONE);
            }
            return of(NOT_LINEARIZABLE, never);
        }

        /** Returns the history indexes of failed invocations that would have written the token's value. */
        private List<Integer> failed(Object token) {
            List<Integer> failed = new ArrayList<>();
            for (int position = 0; position < history.size(); position++) {
                Operation invocation = history.get(position);
                int pair = history.pairOf(position);
                if (invocation.type() == Operation.Type.INVOKE
                        && invocation.ofClient()
                        && pair != History.NONE
                        && history.get(pair).type() == Operation.Type.FAIL
                        && Objects.equals(invocation.key(), key)
                        && offers(invocation, token)) {
                    failed.add(position);
                }
            }
            return failed;
        }

        private boolean offers(Operation invocation, Object token) {
            try {
                Action action = model.understand(new Call(
                        invocation.process(), invocation.f(), invocation.value(), null, false, NullRead.UNSET));
                return action != null && action.offers().contains(token);
            } catch (NotInModelException e) {
                return false; // Failed calls have no effect, so the model need not support them.
            }
        }

        /**
         * Explains a value that was overwritten after its last write and before the target was invoked. If the value
         * has only one write, that write took effect no later than the first call that observed it, even if it is
         * indeterminate.
         */
        private Grounds replaced(Object token) {
            int[] offers = those(
                    call -> begunByThen(call) && calls.actionOf(call).offers().contains(token));
            int[] others = those(call -> calls.returned(call) < calls.invoked(target)
                    && calls.actionOf(call).rulesOut(token));
            if (others.length == 0) {
                return unexplained(last(offers));
            }
            int seen = offers.length == 1 && !found.has(initial, token) ? firstToSee(token, offers[0]) : -1;
            int end = IntStream.of(offers)
                    .map(call -> seen >= 0 ? calls.returned(seen) : calls.returned(call))
                    .max()
                    .orElse(-1);
            // Prefer the last write that replaced the value, and fall back to a read of a different value.
            int other = -1;
            for (int call : others) {
                boolean writes = calls.actionOf(call).effect() != Effect.READS;
                boolean wrote = other >= 0 && calls.actionOf(other).effect() != Effect.READS;
                if (calls.invoked(call) > end && (writes || !wrote)) {
                    other = call;
                }
            }
            if (other < 0) {
                int latest = others[others.length - 1];
                List<Integer> deciding = new ArrayList<>(last(IntStream.of(offers)
                        .filter(call -> calls.returned(call) > calls.invoked(latest))
                        .toArray()));
                deciding.add(calls.invoked(latest));
                return unexplained(deciding);
            }
            List<Integer> deciding = new ArrayList<>(List.of(calls.invoked(other)));
            String sentence = wording.completed(calls.invoked(other)) + ", and no operation " + wording.wrote(found)
                    + " " + Wording.token(token) + " in between";
            if (offers.length > 0) {
                deciding.add(calls.invoked(offers[offers.length - 1]));
            }
            if (seen >= 0) {
                deciding.add(calls.invoked(seen));
                sentence += "; " + wording.call(calls.invoked(offers[0])) + " had taken effect earlier, because "
                        + wording.call(calls.invoked(seen)) + " observed it";
            }
            String anomaly = found.effect() == Effect.READS ? "Stale read" : NOT_LINEARIZABLE;
            return new Grounds(anomaly, sentence, deciding, List.of(), calls.invoked(other));
        }

        /** Returns the first call to complete that observed the token, or -1 if none completed before its writer. */
        private int firstToSee(Object token, int offer) {
            int first = -1;
            for (int call : those(other -> other != offer && calls.certain(other))) {
                Action action = calls.actionOf(call);
                boolean saw = Objects.requireNonNull(action.needs()).contains(token)
                        && !action.offers().contains(token);
                if (saw && calls.returned(call) < (first < 0 ? calls.returned(offer) : calls.returned(first))) {
                    first = call;
                }
            }
            return first;
        }

        private List<Integer> last(int[] some) {
            return IntStream.of(some)
                    .skip(Math.max(0, some.length - MOST_DECIDING))
                    .map(calls::invoked)
                    .boxed()
                    .toList();
        }

        /** Explains an element that was dequeued more often than it was enqueued. */
        private Grounds taken(Object element) {
            int[] takers = IntStream.range(0, calls.size())
                    .filter(call -> calls.returned(call) <= calls.returned(target)
                            && Objects.requireNonNull(calls.actionOf(call).needs())
                                    .contains(element))
                    .toArray();
            int[] puts = those(
                    call -> begunByThen(call) && calls.actionOf(call).offers().contains(element));
            int[] involved = IntStream.concat(IntStream.of(takers), IntStream.of(puts))
                    .map(calls::invoked)
                    .sorted()
                    .toArray();
            if (found.has(initial, element) || takers.length <= puts.length) {
                return unexplained(last(puts));
            }
            return of(
                    "Duplicate dequeue",
                    Literal.of(element) + " had by then been dequeued " + times(takers.length)
                            + " and enqueued at most " + times(puts.length),
                    involved);
        }

        /** Explains a dequeue that skipped an older element or found a non-empty queue empty, or returns null. */
        private @Nullable Grounds waiting() {
            boolean first = found instanceof QueueAction.Dequeue;
            if (!first && !(found instanceof QueueAction.Empty) && !(found instanceof BagAction.Empty)) {
                return null;
            }
            List<Object> sought = first ? Objects.requireNonNull(found.needs()) : List.of();
            Set<Object> taken = new HashSet<>();
            int before = calls.invoked(target);
            for (int call : those(this::begunByThen)) {
                Action action = calls.actionOf(call);
                if (action instanceof QueueAction.Lost || action instanceof BagAction.Lost) {
                    return null; // An indeterminate dequeue may have removed any element.
                }
                taken.addAll(Objects.requireNonNull(action.needs()));
                boolean same = !Collections.disjoint(action.offers(), sought);
                before = same ? Math.min(before, calls.invoked(call)) : before;
            }
            if (first && found.has(initial, sought.get(0))) {
                return null;
            }
            int bound = before;
            for (int put : those(call -> calls.returned(call) < bound)) {
                List<Object> element = calls.actionOf(put).offers();
                if (!element.isEmpty() && !taken.contains(element.get(0)) && !element.equals(sought)) {
                    int[] puts = those(call -> calls.actionOf(call).offers().equals(sought) && begunByThen(call));
                    return of(
                            NOT_LINEARIZABLE,
                            Literal.of(element.get(0)) + " was " + (first ? "ahead of it " : "") + "in the queue: "
                                    + wording.call(calls.invoked(put)) + " " + wording.outcome(calls.invoked(put))
                                    + " before "
                                    + (first ? "any enqueue of " + Literal.of(sought.get(0)) : "this dequeue")
                                    + " was invoked, and no operation dequeued it in between",
                            IntStream.concat(IntStream.of(put), IntStream.of(first ? puts : new int[0]))
                                    .map(calls::invoked)
                                    .toArray());
                }
            }
            return null;
        }

        private static String times(int count) {
            return count == 1 ? "once" : count == 2 ? "twice" : count + " times";
        }

        /** Explains a response that lacks a set element that was added earlier and not removed, or returns null. */
        private @Nullable Grounds lacking() {
            for (int add : those(call ->
                    calls.returned(call) < calls.invoked(target) && calls.actionOf(call) instanceof SetAction.Add)) {
                Object element = calls.actionOf(add).offers().get(0);
                boolean removed = those(call -> begunByThen(call)
                                        && calls.returned(call) > calls.invoked(add)
                                        && calls.actionOf(call).effect() != Effect.READS
                                        && calls.actionOf(call).rulesOut(element))
                                .length
                        > 0;
                if (found.rulesOut(element) && !removed) {
                    return of(
                            "Missing element",
                            wording.completed(calls.invoked(add)) + ", and no operation removed "
                                    + Wording.token(element) + " in between",
                            calls.invoked(add));
                }
            }
            return null;
        }
    }

    /** Formats calls and values for violation messages. */
    static final class Wording {
        private static final int LONGEST = 12;
        /** Earlier times are omitted, because they would print as 0.000 s or the history has no timestamps. */
        private static final long SHORTEST_TIME = 1_000_000;

        /** The functions whose argument is only a placeholder for the result. */
        private static final Set<String> QUERIES = Set.of("read", "get", "dequeue");

        private final History history;
        private final Model model;
        private final @Nullable Object key;

        Wording(History history, Model model, @Nullable Object key) {
            this.history = history;
            this.model = model;
            this.key = key;
        }

        String written(Action found) {
            return found instanceof SetAction
                    ? "added"
                    : found instanceof QueueAction || found instanceof BagAction ? "enqueued" : "written";
        }

        String wrote(Action found) {
            return found instanceof SetAction ? "added" : "wrote";
        }

        static String token(Object token) {
            return token instanceof Optional<?> value ? text(value.orElse(null)) : text(token);
        }

        /** Formats a value. A long list is abbreviated to its first elements and its length. */
        static String text(@Nullable Object value) {
            if (!(value instanceof List<?> list) || list.size() <= LONGEST) {
                return Literal.of(value);
            }
            String some = Literal.of(list.subList(0, LONGEST / 2));
            return some.substring(0, some.length() - 1) + ", …] (" + list.size() + " elements)";
        }

        /** Formats an argument, a result or a shown state of the model. */
        String value(@Nullable Object value) {
            String description = model.describe(value);
            return description == null ? text(value) : description;
        }

        /** Names a call: {@code write 3 on n2 (operation 7)}. */
        String call(int invocation) {
            return call(invocation, "");
        }

        /** Describes the failing call: {@code read on n1 (key x, operation 9) returned 1 at 12.300 s}. */
        String judged(int invocation) {
            return call(invocation, key == null ? "" : "key " + key + ", ") + " " + outcome(invocation);
        }

        private String call(int invocation, String keyPrefix) {
            Operation request = history.get(invocation);
            int pair = history.pairOf(invocation);
            Operation last = pair == History.NONE ? request : history.get(pair);
            boolean hasArgument = request.value() != null && !QUERIES.contains(request.f());
            return request.f() + (hasArgument ? " " + value(request.value()) : "") + " " + last.origin() + " ("
                    + keyPrefix + "operation " + last.index() + ")";
        }

        /** Describes an earlier call: {@code write 3 on n2 (operation 7) had already succeeded at 12.100 s}. */
        String completed(int invocation) {
            return call(invocation) + " had already " + outcome(invocation);
        }

        /** Describes an {@code ok} completion: {@code returned 1 at 12.300 s}, or {@code succeeded} without a result. */
        String outcome(int invocation) {
            Operation request = history.get(invocation);
            Operation response = history.get(history.pairOf(invocation));
            boolean hasResult = QUERIES.contains(request.f())
                    || (response.value() != null && !response.value().equals(request.value()));
            return (hasResult ? "returned " + value(response.value()) : "succeeded")
                    + (response.time() < SHORTEST_TIME ? "" : " at " + Amounts.moment(response.time()));
        }
    }
}
