package io.schism.base.spi.json;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Typed access to the members of a JSON object. A member of the wrong type causes an {@link IllegalArgumentException}
 * that names it.
 */
public final class Fields {

    private final Map<?, ?> object;

    private Fields(Map<?, ?> object) {
        this.object = object;
    }

    public static Fields of(@Nullable Object json) {
        if (json instanceof Map<?, ?> map) {
            return new Fields(map);
        }
        throw new IllegalArgumentException(json + " is not a JSON object");
    }

    public @Nullable Object get(String name) {
        return object.get(name);
    }

    public String text(String name) {
        if (object.get(name) instanceof String text) {
            return text;
        }
        throw typeError(name, "a string");
    }

    public String text(String name, String defaultValue) {
        return object.get(name) == null ? defaultValue : text(name);
    }

    public long number(String name) {
        if (object.get(name) instanceof Long number) {
            return number;
        }
        throw typeError(name, "an integer");
    }

    public long number(String name, long defaultValue) {
        return object.get(name) == null ? defaultValue : number(name);
    }

    /** Returns the constant whose name, in lower case, is the member's value. */
    public <E extends Enum<E>> E choice(String name, E defaultValue) {
        return object.get(name) == null
                ? defaultValue
                : Enum.valueOf(defaultValue.getDeclaringClass(), text(name).toUpperCase(Locale.ROOT));
    }

    public boolean flag(String name) {
        return Boolean.TRUE.equals(object.get(name));
    }

    public List<?> list(String name) {
        Object value = object.get(name);
        if (value == null) {
            return List.of();
        }
        if (value instanceof List<?> list) {
            return list;
        }
        throw typeError(name, "a list");
    }

    private IllegalArgumentException typeError(String name, String expectedType) {
        return new IllegalArgumentException(
                "'" + name + "' (" + object.get(name) + ") must be " + expectedType + " in " + object);
    }

    /** Builds a JSON object and omits members that have their default value. */
    public static final class Builder {
        private final Map<String, Object> object = new LinkedHashMap<>();

        public Builder put(String name, Object value) {
            object.put(name, value);
            return this;
        }

        public Builder putUnlessDefault(Object defaultValue, String name, @Nullable Object value) {
            if (value != null && !value.equals(defaultValue)) {
                object.put(name, value);
            }
            return this;
        }

        public Map<String, Object> build() {
            return object;
        }
    }
}
