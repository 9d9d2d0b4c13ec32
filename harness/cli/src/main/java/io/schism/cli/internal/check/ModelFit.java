package io.schism.cli.internal.check;

import io.schism.checkers.history.Operation;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds signs that a history does not suit a model. Each result is one sentence that ends with a hint. */
final class ModelFit {
    private static final Set<String> REGISTERS = Set.of("register", "cas-register", "kv");
    private static final Set<String> READS = Set.of("read", "get");
    private static final Set<String> WRITES = Set.of("write", "put", "append", "add");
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
     * Describes a history in which no read returns the type of value that is written, as when responses are wrapped in
     * a map. Empty if the types match. A number as text counts as a number, because {@link ValueCensus} covers it.
     */
    static Optional<String> shapeMismatch(String checker, Recording history) {
        boolean set = checker.equals("set-full");
        if (!set && !REGISTERS.contains(checker)) {
            return Optional.empty();
        }
        Set<String> written = new TreeSet<>();
        Set<String> read = new TreeSet<>();
        boolean deletes = history.profile().firstIndex("delete").isPresent();
        Set<String> withEmptyString = new HashSet<>();
        history.forEachWhile(operation -> {
            Object value = operation.value();
            if (!operation.ofClient() || value == null) {
                return true;
            }
            if (operation.type() == Operation.Type.INVOKE && WRITES.contains(operation.f())) {
                written.add(kind(value));
            } else if (operation.type() == Operation.Type.OK && READS.contains(operation.f())) {
                for (Object each : set && value instanceof List<?> elements ? elements : List.of(value)) {
                    read.add(each == null ? "nulls" : kind(each));
                }
            }
            if (value.equals("") && (operation.type() == Operation.Type.OK || WRITES.contains(operation.f()))) {
                withEmptyString.add(operation.f());
            }
            return deletes || Collections.disjoint(read, written);
        });
        if (deletes && !Collections.disjoint(withEmptyString, READS) && Collections.disjoint(withEmptyString, WRITES)) {
            return Optional.of(
                    "reads return \"\", but a deleted key is null in " + checker + "; record null for a missing key");
        }
        return written.isEmpty() || read.isEmpty() || read.stream().anyMatch(written::contains)
                ? Optional.empty()
                : Optional.of(
                        String.join(" and ", written) + " are written, but reads return " + String.join(" and ", read)
                                + "; convert the values, or specify --model to check them as they are");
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
