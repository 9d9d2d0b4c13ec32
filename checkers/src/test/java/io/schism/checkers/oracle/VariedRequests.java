package io.schism.checkers.oracle;

import static io.schism.checkers.oracle.ReferenceModel.request;
import static java.util.Arrays.asList;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one history. Which algorithm decides a history depends on its functions and on whether values repeat,
 * so each instance draws one mix of functions, and either unique values or a few that repeat.
 */
final class VariedRequests implements RandomHistories.Requests {
    private final String model;
    private final Random random;
    private final String[] functions;

    /** The number of distinct values, or 0 if each is new. */
    private final int values;

    /** Whether to draw unusual arguments too: null, negative amounts, and texts that overlap. */
    private final boolean unusual;

    private final int registers;
    private long next = 1;

    /** Creates the requests; {@code unique} rules out repeated values. */
    VariedRequests(String model, boolean unique, Random random) {
        this.model = model;
        this.random = random;
        List<String> mixes = mixes(model);
        this.functions = mixes.get(random.nextInt(mixes.size())).split(" ");
        this.values = unique || random.nextBoolean() ? 0 : 1 + random.nextInt(5);
        this.unusual = random.nextBoolean();
        this.registers = 1 + random.nextInt(3);
    }

    private static List<String> mixes(String model) {
        return switch (model) {
            case "register" -> List.of("read write");
            case "cas-register" -> List.of("read write cas");
            case "kv" ->
                List.of("get get put append append append", "get get put delete append append", "get put cas delete");
            case "versioned-register" ->
                List.of("read write write", "read write cas", "read read write write cas write-at-version");
            case "counter" -> List.of("read add", "read read read add add add-and-get");
            case "set" -> List.of("read add add", "read add remove contains", "add remove contains");
            case "fifo-queue", "unordered-queue" ->
                List.of("enqueue dequeue", "enqueue enqueue enqueue dequeue dequeue");
            case "mutex", "fencing-lock" -> List.of("lock");
            case "multi-register", "rw-register", "list-append" -> List.of("txn");
            default -> throw new AssertionError(model);
        };
    }

    @Override
    public Map.Entry<String, List<@Nullable Object>> next(ReferenceModel state, Random source, int process) {
        String f = functions[random.nextInt(functions.length)];
        return f.equals("lock") ? state.call(random, process) : request(f, argument(f, state));
    }

    private @Nullable Object argument(String f, ReferenceModel state) {
        if (state instanceof ReferenceVersionedRegister(long version, Object held) && !f.equals("read")) {
            return switch (f) {
                case "write" -> asList(null, value());
                case "cas" -> asList(null, asList(expected(held), value()));
                default -> asList(version + random.nextInt(3) / 2, value());
            };
        }
        return switch (f) {
            case "read", "get", "delete", "dequeue" -> null;
            case "write" -> rarely() ? null : value();
            case "cas" -> asList(expected(((ReferenceRegister) state).value()), value());
            case "put", "append", "enqueue" -> value();
            case "add", "add-and-get" -> model.equals("set") ? value() : amount();
            case "remove", "contains" -> recentValue();
            case "txn" -> transaction();
            default -> throw new AssertionError(f);
        };
    }

    private boolean rarely() {
        return unusual && random.nextInt(10) == 0;
    }

    private Object value() {
        return typed(values == 0 ? next++ : random.nextInt(values));
    }

    private Object recentValue() {
        return values == 0 ? typed(next - random.nextInt(4)) : value();
    }

    private Object typed(long number) {
        if (!model.equals("kv")) {
            return number;
        }
        return unusual ? "abab".substring(random.nextInt(3), 2 + random.nextInt(3)) : number + " ";
    }

    private @Nullable Object expected(@Nullable Object held) {
        return rarely() ? null : random.nextInt(10) < 6 ? held : recentValue();
    }

    private Object amount() {
        return 1 + random.nextLong(values == 0 ? 100 : values) - (unusual ? 2 : 0);
    }

    private List<Object> transaction() {
        String update = model.equals("list-append") ? "append" : "w";
        List<Object> steps = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            long register = random.nextInt(registers);
            steps.add(random.nextBoolean() ? asList("r", register, null) : asList(update, register, value()));
        }
        return steps;
    }
}
