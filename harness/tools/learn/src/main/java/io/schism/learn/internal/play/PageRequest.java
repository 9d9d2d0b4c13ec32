package io.schism.learn.internal.play;

import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON body of a command from the page. Each accessor throws {@link UsageException} if its member is
 * missing or has another type.
 */
public record PageRequest(Map<String, @Nullable Object> members) {
    /** Returns a string. */
    public String text(String name) {
        if (members.get(name) instanceof String text) {
            return text;
        }
        throw invalid(name, "text");
    }

    /** Returns a whole number from 0 to {@code max}. */
    public int number(String name, int max) {
        if (members.get(name) instanceof Number number
                && number.doubleValue() == number.intValue()
                && number.intValue() >= 0
                && number.intValue() <= max) {
            return number.intValue();
        }
        throw invalid(name, "a whole number from 0 to " + max);
    }

    boolean flag(String name) {
        if (members.get(name) instanceof Boolean flag) {
            return flag;
        }
        throw invalid(name, "true or false");
    }

    List<String> texts(String name) {
        if (members.get(name) instanceof List<?> items) {
            return items.stream().map(String::valueOf).toList();
        }
        throw invalid(name, "an array");
    }

    Map<String, String> textsByName(String name) {
        if (members.get(name) instanceof Map<?, ?> object) {
            Map<String, String> texts = new LinkedHashMap<>();
            object.forEach((key, value) -> texts.put(String.valueOf(key), String.valueOf(value)));
            return texts;
        }
        throw invalid(name, "an object");
    }

    private InputException invalid(String name, String expected) {
        return new UsageException(name + " (" + members.get(name) + ") must be " + expected);
    }
}
