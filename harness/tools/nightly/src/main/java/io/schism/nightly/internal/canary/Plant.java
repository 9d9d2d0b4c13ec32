package io.schism.nightly.internal.canary;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.nightly.internal.store.CanaryResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A way to falsify the results in a history, without knowing its workload. Each changes every result that it can,
 * because a single stale read is often legal.
 */
enum Plant {
    /** Writes are acknowledged, but every read returns what the first such read has returned. */
    LOST_WRITE(CanaryResult.LOST_WRITE),
    /** The same for calls of every kind, so that ids and fencing tokens repeat. */
    REPEATED_RESULT(CanaryResult.REPEATED_RESULT),
    /** The system returns numbers and texts that no client has sent, which breaks an invariant such as a total. */
    INVENTED_VALUE(CanaryResult.INVENTED_VALUE);

    private static final long OFFSET = 1_000_003;

    /** The result if the checkers reject this plant. */
    final CanaryResult detected;

    Plant(CanaryResult detected) {
        this.detected = detected;
    }

    /** Returns a copy of a history with this plant; empty if that would change nothing. */
    Optional<History> in(History history) {
        return switch (this) {
            case LOST_WRITE ->
                acknowledgesWrite(history)
                        ? repeating(history, call -> OperationKind.of(call) == OperationKind.READ)
                        : Optional.empty();
            case REPEATED_RESULT -> repeating(history, _ -> true);
            // Were all results shifted alike, they would agree with each other.
            case INVENTED_VALUE ->
                withResults(history, (call, result) -> invented(call.value(), result, OFFSET * (call.index() + 1)));
        };
    }

    private static boolean acknowledgesWrite(History history) {
        for (int i = 0; i < history.size(); i++) {
            if (succeededCall(history, i)
                    .filter(call -> OperationKind.of(call) == OperationKind.WRITE)
                    .isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** Gives each of some calls the result of the first call with the same function, key and argument. */
    private static Optional<History> repeating(History history, Predicate<Operation> affected) {
        Map<List<@Nullable Object>, Optional<Object>> first = new HashMap<>();
        return withResults(
                history,
                (call, result) -> affected.test(call)
                        ? first.computeIfAbsent(
                                        Arrays.asList(call.f(), call.key(), call.value()),
                                        _ -> Optional.ofNullable(result))
                                .orElse(null)
                        : result);
    }

    /** Changes the parts of a result that do not echo the argument, and keeps its shape. */
    private static @Nullable Object invented(@Nullable Object argument, @Nullable Object result, long offset) {
        if (Objects.equals(argument, result)) {
            return result;
        }
        return switch (result) {
            case Long number -> number + offset;
            case String text -> text + offset;
            case List<?> items -> {
                List<@Nullable Object> changed = new ArrayList<>();
                for (int i = 0; i < items.size(); i++) {
                    changed.add(invented(
                            argument instanceof List<?> sent && i < sent.size() ? sent.get(i) : null,
                            items.get(i),
                            offset));
                }
                yield changed;
            }
            case Map<?, ?> members -> {
                Map<Object, @Nullable Object> changed = new LinkedHashMap<>();
                members.forEach((name, value) -> changed.put(
                        name, invented(argument instanceof Map<?, ?> sent ? sent.get(name) : null, value, offset)));
                yield changed;
            }
            case null, default -> result;
        };
    }

    /** Replaces the result of each successful call, given its invocation; empty if all stay the same. */
    private static Optional<History> withResults(
            History history, BiFunction<Operation, @Nullable Object, @Nullable Object> replacement) {
        List<Operation> operations = new ArrayList<>(history.operations());
        for (int i = 0; i < operations.size(); i++) {
            Operation completion = operations.get(i);
            Optional<Operation> call = succeededCall(history, i);
            if (call.isPresent()) {
                operations.set(
                        i, completion.withCall(completion.f(), replacement.apply(call.get(), completion.value())));
            }
        }
        return operations.equals(history.operations()) ? Optional.empty() : Optional.of(History.of(operations));
    }

    /** Returns the invocation of the operation at a position, if that is a client's {@code ok}. */
    private static Optional<Operation> succeededCall(History history, int position) {
        Operation operation = history.get(position);
        return operation.ofClient() && operation.type() == Operation.Type.OK
                ? Optional.of(history.get(history.pairOf(position)))
                : Optional.empty();
    }
}
