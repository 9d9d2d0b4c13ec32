package io.schism.workloads.internal.application;

import io.schism.checkers.history.Operation;
import io.schism.checkers.store.Entry;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A JSON object in a history. The accessors throw {@link IllegalArgumentException} for a missing or wrong field. */
record Value(Map<?, ?> fields) {
    static Value of(Operation operation) {
        return of(operation.value());
    }

    static Value of(@Nullable Object json) {
        if (json instanceof Map<?, ?> fields) {
            return new Value(fields);
        }
        throw new IllegalArgumentException(json + " is not an object");
    }

    boolean has(String name) {
        return fields.containsKey(name);
    }

    boolean is(String name, String text) {
        return text.equals(fields.get(name));
    }

    long number(String name) {
        return field(name, Long.class);
    }

    String text(String name) {
        return field(name, String.class);
    }

    List<Entry> entries(String name) {
        return has(name) ? Entry.listOf(fields.get(name)) : List.of();
    }

    List<Value> objects(String name) {
        List<?> objects = field(name, List.class);
        return objects.stream().map(Value::of).toList();
    }

    private <T> T field(String name, Class<T> type) {
        Object value = fields.get(name);
        if (!type.isInstance(value)) {
            throw new IllegalArgumentException(name + " (" + value + ") is missing or has the wrong type");
        }
        return type.cast(value);
    }
}
