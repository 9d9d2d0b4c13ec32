package io.schism.cli.internal.check;

import io.schism.checkers.history.Operation;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds signs that a history does not suit a model. Each result is one sentence that ends with a hint. */
final class ModelFit {
    private static final Set<String> COLLECTIONS = Set.of("set", "set-full", "broadcast", "total-queue", "list-append");

    /** The models whose reads return the values that were written, or collections of them. */
    private static final Set<String> STORES_VALUES = Stream.concat(
                    COLLECTIONS.stream(), Stream.of("register", "cas-register", "kv", "multi-register", "rw-register"))
            .collect(Collectors.toSet());

    private static final Set<String> COUNTERS = Set.of("counter", "pn-counter");
    private static final String AS_THEY_ARE = "; convert the values, or specify --model to check them as they are";

    private static final Set<String> READS = Set.of("read", "get", "r", "dequeue", "drain");
    private static final Set<String> WRITES = Set.of("write", "put", "w", "append", "add", "enqueue", "broadcast");
    private static final int MAX_SHOWN = 8;

    private ModelFit() {}

    private static String listed(SortedSet<String> names) {
        return names.stream().limit(MAX_SHOWN).collect(Collectors.joining(", "))
                + (names.size() > MAX_SHOWN ? ", …" : "");
    }

    /** Returns the message that explains why no model could be inferred from the history. */
    static String noModel(HistoryProfile history) {
        SortedSet<String> names = history.names();
        return names.isEmpty()
                ? "no client operation succeeded, so there is nothing to check"
                : "cannot infer a model from the operations (" + listed(names) + "); specify --model or --workload"
                        + " (see schism check --help), and --rename " + names.first()
                        + "=NAME if the model uses other names";
    }

    /** Describes the operations that the checker of this name does not know, if there are any. */
    static Optional<String> unknownOperations(String checker, Vocabulary vocabulary, HistoryProfile history) {
        SortedSet<String> unknown = vocabulary.unknownOperations(history);
        return unknown.isEmpty()
                ? Optional.empty()
                : Optional.of(listed(unknown) + (unknown.size() == 1 ? " is not an operation" : " are not operations")
                        + " of " + checker + ", which supports " + String.join(", ", vocabulary.operations())
                        + "; choose another --model, or use --rename "
                        + unknown.stream()
                                .limit(MAX_SHOWN)
                                .map(name -> name + "=NAME")
                                .collect(Collectors.joining(",")) + ", or --ignore for operations that change no data");
    }

    /**
     * Describes values that an inferred model cannot explain even in a system that loses or reorders updates.
     *
     * @param initial the initial value, which reads may return too
     */
    static Optional<String> misfit(String checker, Recording history, @Nullable Object initial) {
        return switch (checker) {
            case "bank" -> foreignAccounts(history);
            case "unique-ids" -> foreignIds(history);
            case "set", "set-full" -> shapeMismatch(checker, history, initial).or(() -> repeatedElement(history));
            default -> shapeMismatch(checker, history, initial);
        };
    }

    private static Optional<String> foreignAccounts(Recording history) {
        Set<String> accounts = new HashSet<>();
        Set<String> read = new HashSet<>();
        history.forEach(operation -> {
            if (operation.ofClient() && operation.value() instanceof Map<?, ?> fields) {
                if (operation.f().equals("transfer")) {
                    Stream.of("from", "to")
                            .filter(fields::containsKey)
                            .forEach(end -> accounts.add("" + fields.get(end)));
                } else if (operation.type() == Operation.Type.OK) {
                    fields.keySet().forEach(key -> read.add(String.valueOf(key)));
                }
            }
        });
        return Optional.of("no read has an account that a transfer names, so reads may not be balances" + AS_THEY_ARE)
                .filter(_ -> !read.isEmpty() && Collections.disjoint(accounts, read));
    }

    private static Optional<String> foreignIds(Recording history) {
        Set<String> signs = new TreeSet<>();
        history.forEach(operation -> {
            if (operation.ofClient() && operation.type() == Operation.Type.INVOKE && operation.value() != null) {
                signs.add("generate has an argument, on which its result may depend");
            } else if (operation.ofClient() && operation.value() instanceof Boolean) {
                signs.add("generate returns booleans, which are no IDs");
            }
        });
        return signs.stream().findFirst().map(sign -> sign + AS_THEY_ARE);
    }

    /** A list or a bag keeps an element that is added twice. */
    private static Optional<String> repeatedElement(Recording history) {
        Set<List<@Nullable Object>> added = new HashSet<>();
        Set<List<@Nullable Object>> addedAgain = new HashSet<>();
        Set<List<@Nullable Object>> readAgain = new HashSet<>();
        history.forEach(operation -> {
            if (operation.f().equals("add") && operation.type() == Operation.Type.INVOKE) {
                List<@Nullable Object> element = Arrays.asList(operation.key(), operation.value());
                if (!added.add(element)) {
                    addedAgain.add(element);
                }
            } else if (!addedAgain.isEmpty()
                    && READS.contains(operation.f())
                    && operation.value() instanceof List<?> read) {
                Set<@Nullable Object> seen = new HashSet<>();
                read.stream()
                        .filter(each -> !seen.add(each))
                        .forEach(each -> readAgain.add(Arrays.asList(operation.key(), each)));
            }
        });
        return Optional.of("an element is added twice and read twice, so the collection may be no set" + AS_THEY_ARE)
                .filter(_ -> !Collections.disjoint(addedAgain, readAgain));
    }

    /**
     * Describes a history in which a read returns a type of value that is never written, as when responses are wrapped
     * in a map, or null stands for a missing element. Lists and maps must also agree in their structure. A number as text counts as a number, because {@link ValueCensus}
     * covers it.
     */
    private static Optional<String> shapeMismatch(String checker, Recording history, @Nullable Object initial) {
        if (!STORES_VALUES.contains(checker) && !COUNTERS.contains(checker)) {
            return Optional.empty();
        }
        Shapes shapes = new Shapes(COLLECTIONS.contains(checker));
        if (COUNTERS.contains(checker)) {
            shapes.written.add(kind(0)); // an add may have no value
        }
        history.forEach(shapes::accept);
        if (history.profile().firstIndex("delete").isPresent() && shapes.readsEmpty && !shapes.writesEmpty) {
            return Optional.of(
                    "reads return \"\", but a deleted key is null in " + checker + "; record null for a missing key");
        }
        Set<String> foreign = new TreeSet<>(shapes.read);
        foreign.removeAll(shapes.written);
        foreign.removeAll(shapes.kindsIn(initial));
        if (shapes.written.isEmpty()) {
            return Optional.empty();
        }
        if (!foreign.isEmpty()) {
            return Optional.of(String.join(" and ", shapes.written) + " are written, but reads return "
                    + String.join(" and ", foreign) + AS_THEY_ARE);
        }
        shapes.partsOf(initial).forEach(part -> structure(part).ifPresent(shapes.writtenStructures::add));
        return shapes.writtenStructures.containsAll(shapes.readStructures)
                ? Optional.empty()
                : Optional.of("reads return lists or maps with other parts than any that is written" + AS_THEY_ARE);
    }

    /** Returns a list or a map with types in the place of its values; empty for any other value. */
    private static Optional<Object> structure(@Nullable Object value) {
        return switch (value) {
            case List<?> list ->
                Optional.of(list.stream().map(ModelFit::outline).toList());
            case Map<?, ?> map ->
                Optional.of(map.entrySet().stream()
                        .map(field -> List.of(String.valueOf(field.getKey()), outline(field.getValue())))
                        .collect(Collectors.toSet()));
            case null, default -> Optional.empty();
        };
    }

    private static Object outline(@Nullable Object value) {
        return structure(value).orElseGet(() -> value == null ? "nulls" : kind(value));
    }

    /** The types of the values that a history writes and reads. */
    private static final class Shapes {
        private final boolean collections;
        private final Set<String> written = new TreeSet<>();
        private final Set<String> read = new TreeSet<>();
        private final Set<Object> writtenStructures = new HashSet<>();
        private final Set<Object> readStructures = new HashSet<>();
        private boolean writesEmpty;
        private boolean readsEmpty;

        Shapes(boolean collections) {
            this.collections = collections;
        }

        void accept(Operation operation) {
            if (!operation.ofClient()) {
                return;
            }
            if (operation.value() instanceof List<?> list && ValueCensus.areSteps(list)) {
                for (Object each : list) {
                    accept(operation.type(), String.valueOf(((List<?>) each).get(0)), ((List<?>) each).get(2));
                }
            } else if (operation.f().equals("cas") && operation.value() instanceof List<?> pair && pair.size() == 2) {
                accept(operation.type(), "write", pair.get(1));
            } else {
                accept(operation.type(), operation.f(), operation.value());
            }
        }

        private void accept(Operation.Type type, String f, @Nullable Object value) {
            if (value != null && type == Operation.Type.INVOKE && WRITES.contains(f)) {
                written.add(kind(value));
                structure(value).ifPresent(writtenStructures::add);
                writesEmpty |= value.equals("");
            } else if (value != null && type == Operation.Type.OK && READS.contains(f)) {
                // A dequeue returns one element or a batch.
                boolean single = f.equals("dequeue") && written.contains(kind(value));
                read.addAll(single ? Set.of(kind(value)) : kindsIn(value));
                boolean whole = single && (!(value instanceof List<?>) || writtenStructures.contains(outline(value)));
                (whole ? List.of(value) : partsOf(value))
                        .forEach(part -> structure(part).ifPresent(readStructures::add));
                readsEmpty |= value.equals("");
            }
        }

        List<?> partsOf(@Nullable Object state) {
            return collections && state instanceof List<?> elements ? elements : Collections.singletonList(state);
        }

        Set<String> kindsIn(@Nullable Object state) {
            if (collections && state instanceof List<?> elements) {
                return elements.stream()
                        .map(each -> each == null ? "nulls" : kind(each))
                        .collect(Collectors.toSet());
            }
            return state == null ? Set.of() : Set.of(kind(state));
        }
    }

    private static String kind(Object value) {
        if (value instanceof Number || ValueCensus.isNumericText(value)) {
            return "numbers";
        }
        if (value instanceof List<?>) {
            return "lists";
        }
        return value instanceof Map<?, ?> ? "maps" : value instanceof Boolean ? "booleans" : "strings";
    }
}
