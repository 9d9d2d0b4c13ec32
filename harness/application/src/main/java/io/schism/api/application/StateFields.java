package io.schism.api.application;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A copy of an object graph as a tree of text values, so that states can be compared across class loaders and processes
 * without {@code equals}. Immutable.
 *
 * <p>Maps and sets are compared regardless of their order, and null equals an empty collection. Static
 * fields are left out, as are threads, locks, loggers, files and the objects of the Raft library.
 *
 * @param value the text of a plain value, or the kind of a composite one
 * @param children the parts of a composite value, under {@code Class.field} or {@code [key]}
 */
public record StateFields(String value, Map<String, StateFields> children) {
    static final StateFields EMPTY = new StateFields("empty", Map.of());
    static final String COLLECTION = "a collection";

    private static final StateFields ABSENT = new StateFields("absent", Map.of());
    private static final int MAX_PATHS_PER_FIELD = 50;

    public StateFields {
        children = children.isEmpty() ? Map.of() : StateParts.copyOf(children);
    }

    /**
     * Returns the first difference in each field, taking this state as the expected one. A field that several paths
     * reach is listed once. Empty if the states are equal.
     */
    public List<FieldDifference> differences(StateFields actual) {
        return byField(allDifferences(actual));
    }

    /** Returns the differences at every path, up to a limit for each field. */
    List<FieldDifference> allDifferences(StateFields actual) {
        Map<String, List<FieldDifference>> byField = new LinkedHashMap<>();
        compare(actual, "", List.of(), byField);
        return byField.values().stream().flatMap(List::stream).toList();
    }

    /** Keeps the first difference in each field, and gives a field that several paths reach one name for all. */
    static List<FieldDifference> byField(List<FieldDifference> differences) {
        List<FieldDifference> first = new ArrayList<>();
        for (FieldDifference difference : differences) {
            if (first.stream().noneMatch(earlier -> earlier.covers(difference))) {
                List<FieldDifference> aliases =
                        differences.stream().filter(difference::resembles).toList();
                first.add(
                        aliases.stream().allMatch(difference::covers)
                                ? difference
                                : difference.named(FieldChains.common(aliases.stream()
                                        .map(FieldDifference::chain)
                                        .toList())));
            }
        }
        return List.copyOf(first);
    }

    private void compare(
            StateFields actual, String path, List<String> fields, Map<String, List<FieldDifference>> byField) {
        if (equals(actual)) {
            return;
        }
        if (!value.equals(actual.value) && !(isCollection() && actual.isCollection())) {
            String field = FieldChains.narrowest(fields);
            List<FieldDifference> found = byField.computeIfAbsent(field, name -> new ArrayList<>());
            if (found.size() < MAX_PATHS_PER_FIELD) {
                String one = inline();
                String other = actual.inline();
                int mismatch = Arrays.mismatch(one.toCharArray(), other.toCharArray());
                found.add(new FieldDifference(
                        path, field, fields, Excerpts.around(one, mismatch), Excerpts.around(other, mismatch)));
            }
            return;
        }
        Set<String> keys = new TreeSet<>(children.keySet());
        keys.addAll(actual.children.keySet());
        for (String key : keys) {
            boolean element = key.startsWith("[");
            String step = (element || path.isEmpty() ? "" : ".") + Excerpts.abbreviate(shortName(key));
            children.getOrDefault(key, ABSENT)
                    .compare(
                            actual.children.getOrDefault(key, ABSENT),
                            path + step,
                            element
                                    ? fields
                                    : Stream.concat(fields.stream(), Stream.of(key))
                                            .toList(),
                            byField);
        }
    }

    private boolean isCollection() {
        return equals(EMPTY) || value.equals(COLLECTION);
    }

    private static String shortName(String key) {
        return key.startsWith("[") ? key : FieldChains.field(key);
    }

    String inline() {
        if (children.isEmpty()) {
            return value;
        }
        return children.entrySet().stream()
                .map(child -> shortName(child.getKey()) + "=" + child.getValue().inline())
                .collect(Collectors.joining(", ", isCollection() ? "{" : value + "{", "}"));
    }

    /** Returns the state as JSON values: a string, or a list of a string and a map. */
    public Object toJson() {
        if (children.isEmpty()) {
            return value;
        }
        Map<String, Object> parts = new LinkedHashMap<>();
        children.forEach((key, child) -> parts.put(key, child.toJson()));
        return List.of(value, parts);
    }

    /** Parses the result of {@link #toJson}. */
    public static StateFields fromJson(Object json) {
        if (json instanceof List<?> pair && pair.get(1) instanceof Map<?, ?> parts) {
            Map<String, StateFields> children = new HashMap<>();
            parts.forEach((key, child) -> children.put(key.toString(), fromJson(child)));
            return new StateFields(pair.get(0).toString(), children);
        }
        return new StateFields(json.toString(), Map.of());
    }
}
