package io.schism.cli.internal.check;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.model.NullRead;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Removes from a history the calls that lack a value, and what may depend on them. A violation in the rest holds
 * whatever the values were.
 *
 * <ul>
 *   <li>A call without its result becomes indeterminate, and a query without its argument is dropped.
 *   <li>In a linearizable register, a write without a value takes with it what may have observed it: everything up to
 *       the next write.
 *   <li>In a set that only grows, an add without a value takes with it the elements that no other add explains.
 *   <li>In any other model, it takes its key with it.
 * </ul>
 *
 * <p>A write of null counts as one without a value, because many recorders cannot tell them apart, unless the history
 * {@linkplain NullWrites shows otherwise}. A transaction lacks nothing if its completion has all values. Single use.
 */
final class MissingValues {
    private static final Set<String> REGISTERS = Set.of("register", "cas-register", "kv");
    private static final Set<String> REGISTER_UPDATES = Set.of("write", "put", "append", "cas", "write-at-version");
    private static final Set<String> READS = Set.of("read", "get");
    private static final Set<String> QUERIES = Set.of("contains", "echo");
    private static final Set<String> OVERWRITES = Set.of("write", "put", "delete");
    private static final Set<String> WRITE_STEPS = Set.of("w", "write", "append", "send");
    private static final Set<String> OTHERS_WITH_ARGUMENT = Set.of(
            "add",
            "remove",
            "contains",
            "add-and-get",
            "enqueue",
            "broadcast",
            "transfer",
            "echo",
            "txn",
            "send",
            "place");

    /** These checkers are undecided if an add has no value. */
    private static final Set<String> SETS = Set.of("set-full", "final-set");

    /** No transfer can change what this checker asserts. */
    private static final String BANK = "bank";

    /** An invocation and its completion, by their place in the history. */
    private final class Call {
        final Operation invocation;
        final int start;

        @Nullable Operation completion;

        /** Whether it overlaps the time in which its key may hold an unknown value. */
        boolean exposed;

        Call(Operation invocation, int start) {
            this.invocation = invocation;
            this.start = start;
        }

        boolean ended(Operation.Type type) {
            return completion != null && completion.type() == type && !completion.valueAssumed();
        }

        /** Returns the steps of a transaction that only its completion states in full. */
        Optional<List<?>> completedSteps() {
            return in(invocation)
                            && completion != null
                            && ended(Operation.Type.OK)
                            && completion.value() instanceof List<?> steps
                            && ValueCensus.areSteps(steps)
                            && steps.stream().noneMatch(step -> isUnknownStep(step) || isSend(step))
                    ? Optional.of(steps)
                    : Optional.empty();
        }

        boolean lacksArgument() {
            return in(invocation)
                    && !(nullIsAValue && NullWrites.isOne(invocation))
                    && completedSteps().isEmpty();
        }

        boolean writesUnknown() {
            return lacksArgument() && !ended(Operation.Type.FAIL) && !QUERIES.contains(invocation.f());
        }
    }

    /** When a register may hold an unknown value. */
    private static final class Doubt {
        int pendingWrites;
        int lastWrite;
        int until = Integer.MAX_VALUE;
    }

    private final List<Operation> operations;

    /** The call of each operation; null for the nemesis. */
    private final List<@Nullable Call> calls = new ArrayList<>();

    private final Map<Optional<Object>, Doubt> doubts = new HashMap<>();
    private final Set<@Nullable Object> unknownStepKeys = new HashSet<>();
    private final boolean registers;
    private final boolean sets;
    private final boolean bank;
    private final boolean nullIsAValue;
    private final List<?> initialElements;
    private final Map<Optional<Object>, Set<@Nullable Object>> elements = new HashMap<>();

    /** Prepares to reconsider the result of checking the history with these options. */
    MissingValues(History history, CheckResult result, CheckerOptions options) {
        List<CheckResult> violated = (result.parts().isEmpty() ? List.of(result) : result.parts())
                .stream().filter(part -> part.verdict() == result.verdict()).toList();
        registers = violated.stream()
                .allMatch(part -> part.checker().equals("linearizable")
                        && part.details(Linearizable.Details.class)
                                .filter(details -> REGISTERS.contains(details.model()))
                                .isPresent());
        sets = violated.stream().allMatch(part -> SETS.contains(part.checker()));
        bank = violated.stream().allMatch(part -> part.checker().equals(BANK));
        nullIsAValue =
                registers && options.nullRead() == NullRead.UNSET && NullWrites.areObserved(history, options.initial());
        initialElements = options.initial() instanceof List<?> list ? list : List.of();
        operations = history.operations();
        pair();
        findDoubts();
    }

    /** Returns whether a missing value may have caused this result, or hidden a violation from it. */
    static boolean mayAffect(CheckResult result) {
        return result.verdict() == Verdict.INVALID
                || (result.verdict() == Verdict.UNKNOWN && SETS.contains(result.checker()));
    }

    /** Returns whether the operation of a client lacks its argument or its result. */
    static boolean in(Operation operation) {
        if (operation.type() != Operation.Type.INVOKE || operation.valueAssumed()) {
            return operation.valueAssumed();
        }
        boolean update = REGISTER_UPDATES.contains(operation.f());
        if (operation.value() instanceof List<?> parts) {
            // A pair is [old new] or [version value].
            return (update && parts.size() == 2 && parts.get(1) == null) || hasUnknownStep(parts);
        }
        return operation.value() == null && (update || OTHERS_WITH_ARGUMENT.contains(operation.f()));
    }

    private static boolean hasUnknownStep(List<?> steps) {
        for (Object step : steps) {
            if (isUnknownStep(step)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isUnknownStep(@Nullable Object value) {
        return value instanceof List<?> step
                && (step.size() == 2 || (step.size() == 3 && step.get(2) == null))
                && step.get(0) instanceof String f
                && WRITE_STEPS.contains(f);
    }

    /** The completion of a send has an offset where the other steps have their value. */
    private static boolean isSend(@Nullable Object step) {
        return step instanceof List<?> parts && "send".equals(parts.get(0));
    }

    /** Says why a violation in the {@link #rest} counts. */
    String justification() {
        return nullIsAValue
                ? "Assumed that a write of null wrote null, because a read returned that"
                : "The violation holds although " + describe();
    }

    /** Names the first call without a value, as a clause. */
    String describe() {
        Operation first = operations.stream()
                .filter(operation -> operation.ofClient() && in(operation))
                .findFirst()
                .orElseThrow();
        return "the " + first.f() + " (operation " + first.index() + ") has no value";
    }

    private void pair() {
        Map<Integer, Call> pending = new HashMap<>();
        for (Operation operation : operations) {
            Call call = null;
            if (operation.ofClient() && operation.type() == Operation.Type.INVOKE) {
                call = new Call(operation, calls.size());
                pending.put(operation.process(), call);
            } else if (operation.ofClient()) {
                call = pending.remove(operation.process());
                if (call != null) {
                    call.completion = operation;
                }
            }
            calls.add(call);
        }
    }

    private void findDoubts() {
        for (int at = 0; at < calls.size(); at++) {
            Call call = calls.get(at);
            if (call == null) {
                continue;
            }
            Doubt doubt = doubts.get(keyOf(call));
            if (call.start == at) {
                begin(call);
            } else if (doubt != null) {
                call.exposed = call.start < doubt.until;
                if (call.ended(Operation.Type.OK) && call.writesUnknown()) {
                    doubt.pendingWrites--;
                    doubt.lastWrite = at;
                } else if (call.ended(Operation.Type.OK)
                        && OVERWRITES.contains(call.invocation.f())
                        && doubt.pendingWrites == 0
                        && call.start > doubt.lastWrite) {
                    doubt.until = Math.min(doubt.until, at);
                }
            }
        }
    }

    private void begin(Call call) {
        if (bank || !call.writesUnknown()) {
            return;
        }
        if (call.invocation.value() instanceof List<?> steps && hasUnknownStep(steps)) {
            steps.stream()
                    .filter(MissingValues::isUnknownStep)
                    .forEach(step -> unknownStepKeys.add(((List<?>) step).get(1)));
            return;
        }
        Doubt doubt = doubts.computeIfAbsent(keyOf(call), key -> new Doubt());
        doubt.pendingWrites++;
        doubt.until = Integer.MAX_VALUE;
    }

    private static Optional<Object> keyOf(Call call) {
        return Optional.ofNullable(call.invocation.key());
    }

    /** Returns the history without what a missing value may affect. */
    History rest() {
        List<Operation> rest = new ArrayList<>();
        for (int at = 0; at < calls.size(); at++) {
            Call call = calls.get(at);
            Operation operation = operations.get(at);
            (call == null ? Optional.of(operation) : kept(operation, call)).ifPresent(rest::add);
        }
        return History.of(rest);
    }

    private Optional<Operation> kept(Operation recorded, Call call) {
        Operation operation = recorded.type() != Operation.Type.INVOKE && recorded.valueAssumed()
                ? recorded.withType(Operation.Type.INFO).withCall(recorded.f(), call.invocation.value())
                : call.completedSteps()
                        .map(steps -> recorded.withCall(recorded.f(), steps))
                        .orElse(recorded);
        boolean doubted = doubts.containsKey(keyOf(call));
        if (call.lacksArgument() && !call.writesUnknown()) {
            return Optional.empty();
        }
        if (sets) {
            return call.writesUnknown() ? Optional.empty() : Optional.of(withKnownElements(operation, call, doubted));
        }
        if (!registers) {
            return doubted || doubts.containsKey(Optional.empty())
                    ? Optional.empty()
                    : Optional.of(withoutUnknownSteps(operation));
        }
        // An indeterminate call may take effect at any later time.
        boolean definite = call.ended(Operation.Type.OK) || call.ended(Operation.Type.FAIL);
        if (!doubted || (definite && !call.exposed)) {
            return Optional.of(operation);
        }
        if (call.writesUnknown() || call.ended(Operation.Type.FAIL)) {
            return Optional.empty();
        }
        if (operation.f().equals("cas") && call.invocation.value() instanceof List<?> pair && pair.size() == 2) {
            return Optional.of(operation.withCall("write", pair.get(1)));
        }
        return Optional.of(operation).filter(each -> !READS.contains(each.f()));
    }

    private Operation withKnownElements(Operation operation, Call call, boolean doubted) {
        Set<@Nullable Object> known = elements.computeIfAbsent(keyOf(call), key -> new HashSet<>(initialElements));
        if (operation.f().equals("add") && !call.ended(Operation.Type.FAIL)) {
            known.add(call.invocation.value());
        } else if ((doubted || doubts.containsKey(Optional.empty()))
                && READS.contains(operation.f())
                && operation.value() instanceof List<?> read) {
            return operation.withCall(
                    operation.f(), read.stream().filter(known::contains).toList());
        }
        return operation;
    }

    private Operation withoutUnknownSteps(Operation operation) {
        if (unknownStepKeys.isEmpty() || !(operation.value() instanceof List<?> steps)) {
            return operation;
        }
        List<?> known = steps.stream()
                .filter(each ->
                        !(each instanceof List<?> step && step.size() > 1 && unknownStepKeys.contains(step.get(1))))
                .toList();
        return operation.withCall(operation.f(), known);
    }
}
