package io.schism.results.spec;

import io.schism.checkers.spi.Spelling;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A value from a test file, a command line or stored JSON, before it has a type. Scalars stay text, so that YAML turns
 * neither {@code 3.10} into 3.1 nor {@code off} into false.
 *
 * @param name how error messages refer to it, such as {@code --nodes} or {@code line 3: nodes}
 * @param content a string, or a list or a map of further input values
 */
record InputValue(String name, Object content) {

    /** Wraps a JSON value. Members that are null are left out. */
    static InputValue of(String name, @Nullable Object json) {
        if (json instanceof List<?> items) {
            return new InputValue(
                    name, items.stream().map(item -> of(name, item)).toList());
        }
        if (json instanceof Map<?, ?> object) {
            Map<String, InputValue> members = new LinkedHashMap<>();
            object.forEach((key, member) -> {
                if (member != null) {
                    members.put(String.valueOf(key), of(String.valueOf(key), member));
                }
            });
            return new InputValue(name, members);
        }
        return new InputValue(name, String.valueOf(json));
    }

    boolean isScalar() {
        return content instanceof String;
    }

    String text() {
        if (content instanceof String text) {
            return text;
        }
        throw invalid("must be a single value");
    }

    List<InputValue> items() {
        if (content instanceof List<?> items) {
            return items.stream().map(InputValue.class::cast).toList();
        }
        throw invalid("must be a list, such as [a, b]");
    }

    Map<String, InputValue> members() {
        if (!(content instanceof Map<?, ?> map)) {
            throw invalid("must be a mapping, such as {key: value}");
        }
        Map<String, InputValue> members = new LinkedHashMap<>();
        map.forEach((key, member) -> members.put((String) key, (InputValue) member));
        return members;
    }

    <T> Optional<T> member(String key, ValueType<T> type) {
        return Optional.ofNullable(members().get(key)).map(type::read);
    }

    /** Rejects a mapping that has any other key, and suggests the nearest known one. */
    void requireKeysAmong(Collection<String> known) {
        members().forEach((key, member) -> {
            if (!known.contains(key)) {
                throw new IllegalArgumentException(member.name + " is not a known key" + Spelling.hint(key, known));
            }
        });
    }

    IllegalArgumentException invalid(String problem) {
        return new IllegalArgumentException(
                name + (isScalar() ? " (" + text().replaceAll("\\R", " ") + ") " : " ") + problem);
    }
}
