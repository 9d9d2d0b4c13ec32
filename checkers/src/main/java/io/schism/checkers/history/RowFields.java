package io.schism.checkers.history;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a JSON object, matched by {@linkplain FieldNames#normalized normalized} name. Reading a field removes
 * it, so that those which remain are known not to have been interpreted. Not thread-safe.
 */
final class RowFields {
    private final Map<String, @Nullable Object> values = new LinkedHashMap<>();

    /** The file's spelling of each name, shared by all rows. */
    private final Map<String, String> spellings;

    /** Collects the fields of the value; there are none unless it is an object. */
    RowFields(@Nullable Object json, Map<String, String> spellings) {
        this.spellings = spellings;
        if (json instanceof Map<?, ?> map) {
            map.forEach((field, value) -> {
                String name = FieldNames.normalized(String.valueOf(field)).intern();
                values.put(name, value);
                spellings.put(name, String.valueOf(field));
            });
        }
    }

    /** Returns the fields of a value that was taken from this object. */
    RowFields nested(@Nullable Object json) {
        return new RowFields(json, spellings);
    }

    /** Returns a view of the fields that have not been taken. */
    Map<String, @Nullable Object> remaining() {
        return Collections.unmodifiableMap(values);
    }

    boolean has(List<String> names) {
        return names.stream().anyMatch(values::containsKey);
    }

    /** Returns whether one of these fields is present with a zero value. */
    boolean hasZero(List<String> names) {
        return names.stream().anyMatch(name -> values.containsKey(name) && isZero(values.get(name)));
    }

    @Nullable Object peek(String name) {
        return values.get(name);
    }

    @Nullable Object take(String name) {
        return values.remove(name);
    }

    /** Removes the first of these fields that is present and returns its value. */
    @Nullable Object take(List<String> names) {
        return names.stream()
                .filter(values::containsKey)
                .findFirst()
                .map(values::remove)
                .orElse(null);
    }

    /**
     * Removes those of these fields that have a zero value, as Go writes for the fields that a request does not use.
     */
    void dropZeros(List<String> names) {
        names.stream().filter(name -> isZero(values.get(name))).forEach(values::remove);
    }

    /** Returns the remaining fields that are neither null nor diagnostic, as the file spells them. */
    List<String> uninterpreted() {
        return values.keySet().stream()
                .filter(name -> values.get(name) != null && !FieldNames.isDiagnostic(name))
                .map(name -> spellings.getOrDefault(name, name))
                .toList();
    }

    static boolean isZero(@Nullable Object value) {
        return value == null || value.equals("") || value.equals(0L) || value.equals(false);
    }
}
