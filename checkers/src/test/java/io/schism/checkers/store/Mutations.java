package io.schism.checkers.store;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Makes small random changes to a store history. The result is well-formed, and may or may not be valid. */
final class Mutations {
    private Mutations() {}

    /** Returns the history with one call changed. */
    static History mutate(History history, Random random) {
        List<Operation> operations = new ArrayList<>(history.operations());
        int at;
        do {
            at = random.nextInt(operations.size());
        } while (!history.get(at).ofClient() || history.get(at).type() == Operation.Type.INVOKE);
        Operation completion = history.get(at);
        int invocation = history.pairOf(at);
        switch (random.nextInt(7)) {
            case 0 -> operations.set(at, withType(completion, Operation.Type.FAIL));
            case 1 -> operations.set(at, withType(completion, Operation.Type.INFO));
            case 2 -> {
                operations.remove(at);
                operations.remove(invocation);
            }
            case 3 -> {
                // The response arrives much later, or never.
                int process = 1_000_000 + (int) completion.index();
                operations.set(invocation, history.get(invocation).withProcess(process));
                operations.remove(at);
                if (random.nextInt(4) > 0) {
                    int later = at + random.nextInt(operations.size() - at + 1);
                    operations.add(
                            later,
                            completion
                                    .withProcess(process)
                                    .withTime(operations.get(later - 1).time()));
                }
            }
            case 4 -> {
                // The request was sent much earlier, and timed out at once.
                int process = 1_000_000 + (int) completion.index();
                operations.remove(at);
                operations.remove(invocation);
                int earlier = random.nextInt(invocation + 1);
                long time = history.get(earlier).time();
                operations.addAll(
                        earlier,
                        List.of(
                                history.get(invocation).withProcess(process).withTime(time),
                                withType(completion, Operation.Type.INFO)
                                        .withProcess(process)
                                        .withTime(time)));
            }
            default -> operations.set(at, completion.withKeyAndValue(null, changed(completion.value(), random)));
        }
        for (int i = 0; i < operations.size(); i++) {
            operations.set(i, operations.get(i).withIndex(i));
        }
        return History.of(operations);
    }

    private static Operation withType(Operation old, Operation.Type type) {
        return new Operation(old.index(), old.time(), old.process(), type, old.f(), null, null, "mutated", old.node());
    }

    /** Changes one number, flag or list element somewhere in a JSON value. */
    private static @Nullable Object changed(@Nullable Object value, Random random) {
        if (value instanceof Map<?, ?> map && !map.isEmpty()) {
            Map<Object, @Nullable Object> copy = new LinkedHashMap<>(map);
            Object key = copy.keySet().stream()
                    .map(String::valueOf)
                    .sorted()
                    .toList()
                    .get(random.nextInt(copy.size()));
            copy.put(key, changed(copy.get(key), random));
            return copy;
        }
        if (value instanceof List<?> list && !list.isEmpty()) {
            List<@Nullable Object> copy = new ArrayList<>(list);
            int at = random.nextInt(copy.size());
            if (copy.get(at) instanceof List && random.nextBoolean()) {
                copy.remove(at);
            } else {
                copy.set(at, changed(copy.get(at), random));
            }
            return copy;
        }
        if (value instanceof Long number) {
            return Math.max(1, number + (random.nextBoolean() ? random.nextInt(5) - 2 : -random.nextInt(100)));
        }
        return value instanceof Boolean flag ? !flag : value instanceof String text ? text + "x" : value;
    }
}
