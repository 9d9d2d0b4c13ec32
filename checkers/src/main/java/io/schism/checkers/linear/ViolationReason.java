package io.schism.checkers.linear;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.internal.model.BagAction;
import io.schism.checkers.internal.model.QueueAction;
import io.schism.checkers.internal.model.SetAction;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Action.Effect;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.spi.check.Harm;
import io.schism.checkers.spi.check.LossWitnesses;
import io.schism.checkers.spi.history.GeneratedCall;
import io.schism.checkers.spi.history.Literal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a call is not linearizable, in cases where a few calls from the key's history prove it. For example,
 * the value it returned was never written or had already been overwritten.
 *
 * @param anomaly the name of the anomaly, which starts the violation message
 * @param message the reason, as a clause that follows "but" in the violation message; null if there is no simple reason
 * @param deciding the history indexes of the invocations that prove the violation
 * @param context the history indexes of failed or later invocations that are shown for context
 * @param replacedBy the history index of the invocation that overwrote the observed value, or {@link History#NONE}
 */
record ViolationReason(
        String anomaly, @Nullable String message, List<Integer> deciding, List<Integer> context, int replacedBy) {
    /** The anomaly name to use if no more specific one applies. */
    static final String NOT_LINEARIZABLE = "Not linearizable";

    static final String STALE_READ = "Stale read";

    private static final int MAX_DECIDING_CALLS = 12;
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_-]+");

    private static ViolationReason of(String anomaly, String message, int... calls) {
        return new ViolationReason(anomaly, message, IntStream.of(calls).boxed().toList(), List.of(), History.NONE);
    }

    private static ViolationReason unexplained(List<Integer> deciding) {
        return new ViolationReason(NOT_LINEARIZABLE, null, deciding, List.of(), History.NONE);
    }

    /** Returns this reason as that of a lost write, with a further clause and the invocations that it refers to. */
    private ViolationReason asLostWrite(String clause, List<Integer> witnesses) {
        return new ViolationReason(Anomaly.LOST_WRITE.label(), message + clause, deciding, witnesses, replacedBy);
    }

    /** Finds the reason why the failing call, {@code target}, is not linearizable. Not thread-safe. */
    static final class Finder {
        private final History history;
        private final Model model;
        private final Object initial;
        private final @Nullable Object key;
        private final Calls calls;
        private final int target;
        private final Action targetAction;
        private final CallFormatter formatter;

        /**
         * Creates a finder.
         *
         * @param calls all calls on the key
         * @param failing the history index of the failing call's completion
         */
        Finder(History history, Model model, Object initial, @Nullable Object key, Calls calls, int failing) {
            this.history = history;
            this.model = model;
            this.initial = initial;
            this.key = key;
            this.calls = calls;
            this.target = calls.returnedAt(failing);
            this.targetAction = calls.actionOf(target);
            this.formatter = new CallFormatter(history, model, key);
        }

        ViolationReason find() {
            ViolationReason best = unexplained(List.of());
            if (targetAction.impossibleReason() != null) {
                return best;
            }
            if (calls.actions().stream()
                    .anyMatch(action -> action.needs() == null && action.effect() != Effect.READS)) {
                return unexplained(likelyWriter()); // Values can arise without being written, e.g. by appends.
            }
            List<Object> needs = targetAction.needs();
            if (needs == null) {
                return unexplained(likelyWriter());
            }
            for (Object token : needs) {
                if (targetAction.offers().contains(token)) {
                    continue; // The call may have observed its own write.
                }
                ViolationReason reason = neverWritten(token);
                if (reason == null) {
                    reason = targetAction instanceof QueueAction || targetAction instanceof BagAction
                            ? dequeued(token)
                            : overwritten(token);
                }
                if (reason.message != null) {
                    return reason;
                }
                best = reason.deciding.size() > best.deciding.size() ? reason : best;
            }
            ViolationReason elementReason = targetAction instanceof SetAction ? missingElement() : skippedElement();
            return elementReason == null ? best : elementReason;
        }

        /**
         * Returns the last write whose request has a word that the failing call returned, for a model that does not say
         * which call wrote what. A counterexample that keeps this write must also keep what replaced it.
         */
        private List<Integer> likelyWriter() {
            Set<String> returned = new HashSet<>(words(calls.returned(target)));
            returned.removeAll(words(calls.invoked(target)));
            int[] writers = otherCalls(call -> invokedBeforeTargetReturned(call)
                    && calls.actionOf(call).effect() != Effect.READS
                    && !Collections.disjoint(returned, words(calls.invoked(call))));
            return writers.length == 0 ? List.of() : List.of(calls.invoked(writers[writers.length - 1]));
        }

        private List<String> words(int index) {
            return WORD.matcher(Objects.toString(history.get(index).value(), ""))
                    .results()
                    .map(MatchResult::group)
                    .toList();
        }

        private int[] otherCalls(IntPredicate filter) {
            return IntStream.range(0, calls.size())
                    .filter(call -> call != target)
                    .filter(filter)
                    .toArray();
        }

        private boolean invokedBeforeTargetReturned(int call) {
            return calls.invoked(call) < calls.returned(target);
        }

        /**
         * Explains an observed value that no successful or pending call had written when the failing call returned.
         * Returns null if the value may have been written by then.
         */
        private @Nullable ViolationReason neverWritten(Object token) {
            int[] offers = otherCalls(call -> calls.actionOf(call).offers().contains(token));
            if (targetAction.has(initial, token) || IntStream.of(offers).anyMatch(this::invokedBeforeTargetReturned)) {
                return null;
            }
            String value = CallFormatter.token(token);
            boolean reads = targetAction.effect() == Effect.READS;
            if (offers.length > 0) {
                int first = calls.invoked(offers[0]);
                return new ViolationReason(
                        reads ? "Future read" : NOT_LINEARIZABLE,
                        value + " had not been " + formatter.written(targetAction)
                                + " yet; the first operation to do so, " + formatter.call(first)
                                + ", was invoked later",
                        List.of(),
                        List.of(first),
                        History.NONE);
            }
            String never = value + " was never " + formatter.written(targetAction);
            List<Integer> failed = failed(token);
            if (!failed.isEmpty()) {
                int last = failed.get(failed.size() - 1);
                return new ViolationReason(
                        reads ? "Aborted read" : NOT_LINEARIZABLE,
                        never + ": " + formatter.call(last) + " failed"
                                + (failed.size() == 1 ? "" : ", as did every other attempt"),
                        List.of(),
                        List.of(last),
                        History.NONE);
            }
            return of(NOT_LINEARIZABLE, never);
        }

        /** Returns the history indexes of failed invocations that would have written the value {@code token}. */
        private List<Integer> failed(Object token) {
            List<Integer> failed = new ArrayList<>();
            for (int index = 0; index < history.size(); index++) {
                Operation invocation = history.get(index);
                int pair = history.pairOf(index);
                if (invocation.type() == Operation.Type.INVOKE
                        && invocation.ofClient()
                        && pair != History.NONE
                        && history.get(pair).type() == Operation.Type.FAIL
                        && Objects.equals(invocation.key(), key)
                        && offers(invocation, token)) {
                    failed.add(index);
                }
            }
            return failed;
        }

        private boolean offers(Operation invocation, Object token) {
            try {
                Action action = model.toAction(new Call(
                        invocation.process(), invocation.f(), invocation.value(), null, false, NullRead.UNSET));
                return action != null && action.offers().contains(token);
            } catch (NotInModelException e) {
                return false; // Failed calls have no effect, so the model need not support them.
            }
        }

        /**
         * Explains an observed value that was overwritten after its last write and before the failing call was invoked.
         * If the value has only one write, that write was applied no later than the first call that observed the value,
         * even if the write is indeterminate.
         */
        private ViolationReason overwritten(Object token) {
            int[] offers = otherCalls(call -> invokedBeforeTargetReturned(call)
                    && calls.actionOf(call).offers().contains(token));
            int[] others = otherCalls(call -> calls.returned(call) < calls.invoked(target)
                    && calls.actionOf(call).rulesOut(token));
            if (others.length == 0) {
                return unexplained(last(offers));
            }
            int observer =
                    offers.length == 1 && !targetAction.has(initial, token) ? firstObserver(token, offers[0]) : -1;
            int end = IntStream.of(offers)
                    .map(call -> observer >= 0 ? calls.returned(observer) : calls.returned(call))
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
            String message = formatter.completed(calls.invoked(other)) + ", and no operation "
                    + formatter.wrote(targetAction) + " " + CallFormatter.token(token) + " in between";
            if (offers.length > 0) {
                deciding.add(calls.invoked(offers[offers.length - 1]));
            }
            if (observer >= 0) {
                deciding.add(calls.invoked(observer));
                message += "; " + formatter.call(calls.invoked(offers[0])) + " had been applied earlier, because "
                        + formatter.call(calls.invoked(observer)) + " observed it";
            }
            String anomaly = targetAction.effect() == Effect.READS ? STALE_READ : NOT_LINEARIZABLE;
            ViolationReason reason = new ViolationReason(anomaly, message, deciding, List.of(), calls.invoked(other));
            return lost(reason, token, other).orElse(reason);
        }

        /**
         * Explains an overwritten value as a lost write, if the history shows more than a stale read. No call may
         * observe the write from then on, and either a conditional write succeeds on the old value, or the key ends
         * with that value according to the {@link LossWitnesses}.
         *
         * @param stale the explanation without the calls that follow the failing one
         * @param write the call that replaced the old value, {@code token}
         */
        private Optional<ViolationReason> lost(ViolationReason stale, Object token, int write) {
            Action written = calls.actionOf(write);
            if (written.effect() == Effect.READS || written.resultingState() == null) {
                return Optional.empty();
            }
            int[] later = IntStream.range(0, calls.size())
                    .filter(call -> calls.ok(call) && calls.returned(call) > calls.invoked(target))
                    .toArray();
            int rewritten = firstOffer(List.of(token));
            int restored = firstOffer(written.offers());
            if (IntStream.of(later)
                    .anyMatch(call -> calls.returned(call) < restored && observes(call, written.offers()))) {
                return Optional.empty();
            }
            int[] witnesses = IntStream.of(later)
                    .filter(call -> calls.invoked(call) > calls.returned(write) && calls.returned(call) < rewritten)
                    .filter(call -> observes(call, List.of(token)))
                    .toArray();
            if (targetAction.effect() != Effect.READS) {
                return Optional.of(stale.asLostWrite("", List.of()));
            }
            for (int call : witnesses) {
                if (calls.actionOf(call).effect() != Effect.READS) {
                    int update = calls.invoked(call);
                    return Optional.of(stale.asLostWrite(
                            "; " + formatter.call(update) + " then succeeded on the old value", List.of(update)));
                }
            }
            return endsWith(later, witnesses)
                    .map(last -> stale.asLostWrite("; every later read returned the old value too", last));
        }

        /** Returns the last read of each node or process, if these reads show that the key ends with the old value. */
        private Optional<List<Integer>> endsWith(int[] later, int[] reads) {
            Object state = targetAction.resultingState();
            if (state == null
                    || IntStream.of(later)
                            .mapToObj(calls::actionOf)
                            .anyMatch(action -> action.effect() != Effect.READS
                                    || action.after(state).isEmpty())) {
                return Optional.empty();
            }
            LossWitnesses witnesses = new LossWitnesses();
            IntStream.range(0, calls.size())
                    .filter(calls::ok)
                    .forEach(call -> witnesses.served(history.get(calls.returned(call))));
            Map<String, Integer> last = new TreeMap<>();
            for (int read : reads) {
                Operation completion = history.get(calls.returned(read));
                witnesses.lacks(completion);
                last.put(completion.origin(), calls.invoked(read));
            }
            return witnesses.showLoss()
                    ? Optional.of(
                            last.values().stream().limit(MAX_DECIDING_CALLS).toList())
                    : Optional.empty();
        }

        private boolean observes(int call, List<Object> tokens) {
            List<Object> needs = calls.actionOf(call).needs();
            return needs != null && !Collections.disjoint(needs, tokens);
        }

        /** Returns the history index at which a later call is first invoked to write one of these values. */
        private int firstOffer(List<Object> tokens) {
            return IntStream.range(0, calls.size())
                    .filter(call -> calls.invoked(call) > calls.invoked(target))
                    .filter(call -> !Collections.disjoint(calls.actionOf(call).offers(), tokens))
                    .map(calls::invoked)
                    .min()
                    .orElse(Calls.NEVER);
        }

        /**
         * Returns the earliest completed call that observed the value {@code token}, or -1 if no such call completed
         * before the value's writer, {@code offer}, did.
         */
        private int firstObserver(Object token, int offer) {
            int first = -1;
            for (int call : otherCalls(other -> other != offer && calls.ok(other))) {
                Action action = calls.actionOf(call);
                List<Object> needs = action.needs();
                boolean saw = needs != null
                        && needs.contains(token)
                        && !action.offers().contains(token);
                if (saw && calls.returned(call) < (first < 0 ? calls.returned(offer) : calls.returned(first))) {
                    first = call;
                }
            }
            return first;
        }

        private List<Integer> last(int[] subset) {
            return IntStream.of(subset)
                    .skip(Math.max(0, subset.length - MAX_DECIDING_CALLS))
                    .map(calls::invoked)
                    .boxed()
                    .toList();
        }

        /** Explains an element that was dequeued more often than it was enqueued. */
        private ViolationReason dequeued(Object element) {
            int[] dequeues = IntStream.range(0, calls.size())
                    .filter(call -> calls.returned(call) <= calls.returned(target)
                            && Objects.requireNonNull(calls.actionOf(call).needs())
                                    .contains(element))
                    .toArray();
            int[] enqueues = otherCalls(call -> invokedBeforeTargetReturned(call)
                    && calls.actionOf(call).offers().contains(element));
            int[] involved = IntStream.concat(IntStream.of(dequeues), IntStream.of(enqueues))
                    .map(calls::invoked)
                    .sorted()
                    .toArray();
            if (targetAction.has(initial, element) || dequeues.length <= enqueues.length) {
                return unexplained(last(enqueues));
            }
            return of(
                    Harm.DUPLICATE_DEQUEUE,
                    Literal.of(element) + " had by then been dequeued " + times(dequeues.length)
                            + " and enqueued at most " + times(enqueues.length),
                    involved);
        }

        /** Explains a dequeue that skipped an older element or found a non-empty queue empty, or returns null. */
        private @Nullable ViolationReason skippedElement() {
            boolean first = targetAction instanceof QueueAction.Dequeue;
            if (!first && !(targetAction instanceof QueueAction.Empty) && !(targetAction instanceof BagAction.Empty)) {
                return null;
            }
            List<Object> expectedElements = first ? Objects.requireNonNull(targetAction.needs()) : List.of();
            Set<Object> dequeued = new HashSet<>();
            int before = calls.invoked(target);
            for (int call : otherCalls(this::invokedBeforeTargetReturned)) {
                Action action = calls.actionOf(call);
                if (action instanceof QueueAction.IndeterminateDequeue
                        || action instanceof BagAction.IndeterminateDequeue) {
                    return null; // An indeterminate dequeue may have removed any element.
                }
                dequeued.addAll(Objects.requireNonNull(action.needs()));
                boolean same = !Collections.disjoint(action.offers(), expectedElements);
                before = same ? Math.min(before, calls.invoked(call)) : before;
            }
            if (first && targetAction.has(initial, expectedElements.get(0))) {
                return null;
            }
            int bound = before;
            for (int enqueue : otherCalls(call -> calls.returned(call) < bound)) {
                List<Object> element = calls.actionOf(enqueue).offers();
                if (!element.isEmpty() && !dequeued.contains(element.get(0)) && !element.equals(expectedElements)) {
                    int[] enqueues =
                            otherCalls(call -> calls.actionOf(call).offers().equals(expectedElements)
                                    && invokedBeforeTargetReturned(call));
                    return of(
                            NOT_LINEARIZABLE,
                            Literal.of(element.get(0)) + " was " + (first ? "ahead of it " : "") + "in the queue: "
                                    + formatter.call(calls.invoked(enqueue)) + " "
                                    + formatter.outcome(calls.invoked(enqueue))
                                    + " before "
                                    + (first ? "any enqueue of " + Literal.of(expectedElements.get(0)) : "this dequeue")
                                    + " was invoked, and no operation dequeued it in between",
                            IntStream.concat(IntStream.of(enqueue), IntStream.of(first ? enqueues : new int[0]))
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
        private @Nullable ViolationReason missingElement() {
            for (int add : otherCalls(call ->
                    calls.returned(call) < calls.invoked(target) && calls.actionOf(call) instanceof SetAction.Add)) {
                Object element = calls.actionOf(add).offers().get(0);
                boolean removed = otherCalls(call -> invokedBeforeTargetReturned(call)
                                        && calls.returned(call) > calls.invoked(add)
                                        && calls.actionOf(call).effect() != Effect.READS
                                        && calls.actionOf(call).rulesOut(element))
                                .length
                        > 0;
                if (targetAction.rulesOut(element) && !removed) {
                    return of(
                            "Missing element",
                            formatter.completed(calls.invoked(add)) + ", and no operation removed "
                                    + CallFormatter.token(element) + " in between",
                            calls.invoked(add));
                }
            }
            return null;
        }
    }

    /** Formats calls and values for violation messages. */
    static final class CallFormatter {
        private static final int MAX_LIST_LENGTH = 12;
        /**
         * The earliest operation time that messages include, in nanoseconds. An earlier time would print as 0.000 s, or
         * means that the history has no timestamps.
         */
        private static final long MIN_TIME_NANOS = 1_000_000;

        /** The functions whose argument is only a placeholder for the result. */
        private static final Set<String> QUERIES = Set.of("read", "get", "dequeue");

        private final History history;
        private final Model model;
        private final @Nullable Object key;

        CallFormatter(History history, Model model, @Nullable Object key) {
            this.history = history;
            this.model = model;
            this.key = key;
        }

        String written(Action targetAction) {
            return targetAction instanceof SetAction
                    ? "added"
                    : targetAction instanceof QueueAction || targetAction instanceof BagAction ? "enqueued" : "written";
        }

        String wrote(Action targetAction) {
            return targetAction instanceof SetAction ? "added" : "wrote";
        }

        static String token(Object token) {
            return token instanceof Optional<?> value ? text(value.orElse(null)) : text(token);
        }

        /** Formats a value. A long list is abbreviated to its first elements and its length. */
        static String text(@Nullable Object value) {
            if (!(value instanceof List<?> list) || list.size() <= MAX_LIST_LENGTH) {
                return Literal.of(value);
            }
            String subset = Literal.of(list.subList(0, MAX_LIST_LENGTH / 2));
            return subset.substring(0, subset.length() - 1) + ", …] (" + list.size() + " elements)";
        }

        /** Formats an argument, a result, or a model state in its JSON form. */
        String value(@Nullable Object value) {
            String description = model.describe(value);
            return description == null ? text(value) : description;
        }

        /** Formats a call's argument. A compare-and-set is formatted as {@code 2 to 0}, as in the timeline drawings. */
        private String argument(Operation request) {
            Object argument = request.value();
            boolean plainCas = request.f().equals("cas") && model.describe(argument) == null;
            return plainCas && argument instanceof List<?> pair && pair.size() == 2
                    ? text(pair.get(0)) + " to " + text(pair.get(1))
                    : value(argument);
        }

        /** Names a call: {@code write 3 on n2 (operation 7)}. */
        String call(int invocation) {
            return call(invocation, "");
        }

        /** Describes the failing call: {@code read on n1 (key x, operation 9) returned 1 at 12.300 s}. */
        String failingCall(int invocation) {
            return call(invocation, key == null ? "" : "key " + key + ", ") + " " + outcome(invocation);
        }

        private String call(int invocation, String keyPrefix) {
            Operation request = history.get(invocation);
            int pair = history.pairOf(invocation);
            Operation last = pair == History.NONE ? request : history.get(pair);
            boolean hasArgument = request.value() != null && !QUERIES.contains(request.f());
            String argument = GeneratedCall.of(request.value())
                    .map(call -> call.argument() == null ? "" : " " + value(call.argument()))
                    .orElseGet(() -> hasArgument ? " " + argument(request) : "");
            return request.f() + argument + " " + last.origin() + " (" + keyPrefix + "operation " + last.index() + ")";
        }

        /** Describes an earlier call: {@code write 3 on n2 (operation 7) had already succeeded at 12.100 s}. */
        String completed(int invocation) {
            return call(invocation) + " had already " + outcome(invocation);
        }

        /**
         * Describes a completion: {@code returned 1 at 12.300 s}, or {@code succeeded} without a result.
         */
        String outcome(int invocation) {
            Operation request = history.get(invocation);
            Operation response = history.get(history.pairOf(invocation));
            boolean hasResult = GeneratedCall.of(request.value())
                            .map(GeneratedCall::readOnly)
                            .orElse(QUERIES.contains(request.f()))
                    || (response.value() != null && !response.value().equals(request.value()));
            String success = hasResult ? "returned " + value(response.value()) : "succeeded";
            return (response.failedPrecondition() ? "found another value" : success)
                    + (response.time() < MIN_TIME_NANOS ? "" : " at " + Formats.timestamp(response.time()));
        }
    }
}
