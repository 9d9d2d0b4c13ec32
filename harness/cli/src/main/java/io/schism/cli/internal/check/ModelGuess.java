package io.schism.cli.internal.check;

import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A model inferred from the operation names and value shapes of a history.
 *
 * @param name a value for {@code --model}
 * @param reason the reason for the choice, as a lowercase clause
 */
record ModelGuess(String name, String reason) {
    /**
     * Maps operation names to models, for histories whose values suggest no model. The first entry whose names all
     * occur in the history wins.
     */
    private static final List<Map.Entry<Set<String>, String>> MODELS_BY_OPERATIONS = List.of(
            Map.entry(Set.of("transfer"), "bank"),
            Map.entry(Set.of("enqueue"), "total-queue"),
            Map.entry(Set.of("dequeue"), "total-queue"),
            Map.entry(Set.of("acquire"), "mutex"),
            Map.entry(Set.of("generate"), "unique-ids"),
            Map.entry(Set.of("echo"), "echo"),
            Map.entry(Set.of("send", "poll"), "kafka"),
            Map.entry(Set.of("broadcast"), "broadcast"),
            Map.entry(Set.of("get"), "kv"),
            Map.entry(Set.of("put"), "kv"),
            Map.entry(Set.of("write", "delete"), "kv"),
            Map.entry(Set.of("cas"), "cas-register"),
            Map.entry(Set.of("write"), "register"));

    /** The operations that add no data. */
    private static final Set<String> OBSERVATIONS = Set.of("read", "get", "dequeue", "drain");

    /** The maximum number of elements in a micro-operation, by its name. */
    private static final Map<String, Integer> STEPS =
            Map.of("append", 3, "r", 3, "w", 3, "read", 3, "write", 3, "send", 3, "poll", 2);

    /** The names and value shapes among the client operations of a history. Not thread-safe. */
    static final class Clues {
        private final Set<String> names = new HashSet<>();
        private final Set<String> steps = new TreeSet<>();
        private final Set<List<@Nullable Object>> holders = new HashSet<>();
        private @Nullable Object read;
        private boolean reenters;
        private boolean listAppend;
        private boolean store;
        private boolean lists;
        private boolean versions;
        private boolean last;
        private boolean getsEmpty;
        private boolean getsNull;

        void accept(Operation operation) {
            if (listAppend) {
                return; // No other clue outranks this one.
            }
            Object value = operation.value();
            boolean ok = operation.type() == Operation.Type.OK;
            names.add(operation.f());
            stepsOf(value, steps);
            listAppend = steps.contains("append") && steps.contains("r");
            store |= value instanceof Map<?, ?> request && request.get("key") instanceof String;
            lists |= operation.f().equals("write") && value instanceof List<?>;
            if (ok && operation.f().equals("acquire")) {
                reenters |= !holders.add(Arrays.asList(operation.key(), operation.process()));
            } else if (operation.f().equals("release")) {
                holders.remove(Arrays.asList(operation.key(), operation.process()));
            } else if (value != null && operation.f().equals("read")) {
                versions |= IndependentKeys.VERSIONED_READ.equals(value);
                last |= "final".equals(value);
                read = ok ? value : read;
            } else if (ok && operation.f().equals("get")) {
                getsEmpty |= "".equals(value);
                getsNull |= value == null;
            }
        }

        /** Returns whether unwritten keys read as the empty string, as is common in Go programs. */
        boolean startsWithEmptyString() {
            return getsEmpty && !getsNull;
        }
    }

    /** Returns the inferred model, or empty if none matches. */
    static Optional<ModelGuess> of(Recording history) {
        Clues clues = history.profile().clues();
        Set<String> names = new TreeSet<>(clues.names);
        Set<String> steps = clues.steps;
        Object read = clues.read;
        if (!steps.isEmpty()) {
            return ofSteps(steps, names);
        }
        if (clues.store && (names.contains("put") || names.contains("changes"))) {
            return Optional.of(new ModelGuess("store", "requests have keys and options"));
        }
        if (names.contains("add") && clues.last && read instanceof Long) {
            return Optional.of(new ModelGuess("pn-counter", "the history adds numbers and has final reads"));
        }
        if (names.contains("add")) {
            return Optional.of(ofAdditions(history, names, read));
        }
        if (names.contains("write-at-version")) {
            return Optional.of(new ModelGuess("versioned-register", "writes require a version"));
        }
        if (clues.versions) {
            return Optional.of(new ModelGuess("versioned-register", "reads are invoked with [nil nil]"));
        }
        if (read instanceof Map<?, ?> && !names.contains("write")) {
            return Optional.of(new ModelGuess("bank", "reads return a map of balances"));
        }
        if (read instanceof List<?> && names.contains("write") && !clues.lists) {
            return Optional.empty(); // reads return lists, but no list is written
        }
        return MODELS_BY_OPERATIONS.stream()
                .filter(row -> names.containsAll(row.getKey()))
                .findFirst()
                .map(row -> new ModelGuess(row.getValue(), "the operations are " + String.join(", ", names)))
                .or(() -> names.equals(Set.of("read"))
                        ? Optional.of(new ModelGuess("register", "there are only reads"))
                        : Optional.empty());
    }

    /** Returns why the history does not settle that it has the inferred model, if it does not. */
    static Optional<String> doubt(Recording history) {
        Clues clues = history.profile().clues();
        if (!clues.steps.isEmpty()) {
            return Optional.empty(); // Micro-operations name their model.
        }
        if (OBSERVATIONS.containsAll(clues.names)) {
            return Optional.of("the history only reads, so it may have any model");
        }
        if (clues.read == null && Set.of("add", "read").containsAll(clues.names)) {
            return Optional.of("no read has a value, so the adds may be those of a set or a counter");
        }
        return clues.reenters ? Optional.of("a holder acquires again, so the lock may be reentrant") : Optional.empty();
    }

    /**
     * Distinguishes a set from a counter: by the values that reads return, or else by whether a number is added twice.
     */
    private static ModelGuess ofAdditions(Recording history, Set<String> names, @Nullable Object read) {
        if (names.contains("remove") || names.contains("contains")) {
            return new ModelGuess("set", "the operations are " + String.join(", ", names));
        }
        if (read != null) {
            return read instanceof List<?>
                    ? new ModelGuess("set-full", "the history has adds, and reads return collections")
                    : new ModelGuess("counter", "the history has adds, and reads return a single value");
        }
        List<@Nullable Object> added = new ArrayList<>();
        history.forEach(operation -> {
            if (operation.f().equals("add") && operation.type() == Operation.Type.INVOKE) {
                added.add(operation.value());
            }
        });
        return !added.contains(null) && new HashSet<>(added).size() == added.size()
                ? new ModelGuess("set-full", "every add has a distinct value")
                : new ModelGuess("counter", "the values of adds are repeated or missing");
    }

    private static Optional<ModelGuess> ofSteps(Set<String> steps, Set<String> names) {
        String name = steps.contains("append")
                ? "list-append"
                : steps.contains("w")
                        ? "rw-register"
                        : steps.contains("send") || steps.contains("poll")
                                ? "kafka"
                                : steps.contains("r") && names.equals(Set.of("read"))
                                        ? "long-fork"
                                        : steps.contains("r") ? "rw-register" : "multi-register";
        return Optional.of(new ModelGuess(name, "the micro-operations are " + String.join(", ", steps)));
    }

    /** Collects the micro-operation names if the value is a list of {@code [f, key, value]} or a Kafka transaction. */
    private static void stepsOf(@Nullable Object value, Set<String> into) {
        if (!(value instanceof List<?> list) || list.isEmpty()) {
            return;
        }
        for (Object each : list) {
            boolean step = each instanceof List<?> parts
                    && !parts.isEmpty()
                    && parts.get(0) instanceof String f
                    && STEPS.getOrDefault(f, 0) >= parts.size();
            if (!step) {
                return;
            }
        }
        list.forEach(step -> into.add((String) ((List<?>) step).get(0)));
    }
}
