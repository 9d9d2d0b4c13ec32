package io.schism.checkers.oracle;

import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An independent, deliberately naive implementation of each model, for {@link BruteForce} and {@link RandomHistories}.
 * An instance is one state. Immutable.
 */
public interface ReferenceModel {
    /** Returns the possible states after the call. {@code ok} is its completion, or null if it is indeterminate. */
    List<ReferenceModel> after(Operation call, @Nullable Operation ok);

    /** Returns whether a correct object may answer the call with a failed precondition. */
    default boolean rejects(Operation call) {
        return false;
    }

    /** Returns a random request: the function and a list that holds its argument. */
    Map.Entry<String, List<@Nullable Object>> call(Random random, int process);

    /** Executes a request as a correct object would. Returns null if the request is rejected. */
    @Nullable Transition execute(String f, int process, @Nullable Object argument);

    /** Returns a random response, which is probably incorrect. */
    @Nullable Object randomResponse(Random random, String f, @Nullable Object argument);

    /** A response and the next state. */
    record Transition(@Nullable Object result, ReferenceModel next) {}

    static Map.Entry<String, List<@Nullable Object>> request(String f, @Nullable Object argument) {
        List<@Nullable Object> one = new ArrayList<>();
        one.add(argument);
        return Map.entry(f, one);
    }

    static List<ReferenceModel> when(boolean possible, ReferenceModel next) {
        return possible ? List.of(next) : List.of();
    }

    /** Returns the default initial state of the named model or model variant. */
    static ReferenceModel named(String model) {
        return named(model, null);
    }

    /** Returns the state that {@code --initial} describes, or the default one for null. */
    static ReferenceModel named(String model, @Nullable Object initial) {
        List<Object> list = initial instanceof List<?> given ? new ArrayList<>(given) : List.of();
        return switch (model) {
            case "register of unique values" -> new ReferenceUniqueRegister(initial, null, null);
            case "growing set" -> new ReferenceSet(new HashSet<>(list), "add add read");
            case "set without reads" -> new ReferenceSet(new HashSet<>(list), "add remove contains");
            case "register" -> new ReferenceRegister(initial, false, false);
            case "cas-register" -> new ReferenceRegister(initial, true, false);
            case "kv" -> new ReferenceRegister(initial, true, true);
            case "appended text" -> new ReferenceRegister(initial, false, true);
            case "versioned-register" ->
                initial == null
                        ? new ReferenceVersionedRegister(0, null)
                        : new ReferenceVersionedRegister((Long) list.get(0), list.get(1));
            case "multi-register", "rw-register", "list-append" ->
                new ReferenceMultiRegister(
                        initial instanceof Map<?, ?> values ? new TreeMap<>(values) : new TreeMap<>());
            case "mutex" -> new ReferenceLock(-1, -1, false);
            case "fencing-lock" ->
                new ReferenceLock(-1, initial instanceof Long token ? token : Integer.MIN_VALUE, true);
            case "set" -> new ReferenceSet(new HashSet<>(list), "add add add remove contains read read read");
            case "fifo-queue" -> new ReferenceQueue(list, true);
            case "unordered-queue" -> new ReferenceQueue(list, false);
            case "counter" -> new ReferenceCounter(initial instanceof Long total ? total : 0);
            default -> throw new AssertionError(model);
        };
    }
}
