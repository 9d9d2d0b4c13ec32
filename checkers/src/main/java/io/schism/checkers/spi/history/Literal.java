package io.schism.checkers.spi.history;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Formats history values for messages. A string that looks like another type is quoted, because "returned 1 instead of
 * 1" would not explain that a client wrote a number and read a string.
 */
public final class Literal {
    private static final Pattern AMBIGUOUS_STRING =
            Pattern.compile("|null|true|false|-?\\d+(\\.\\d+)?|\\[.*|\\{.*", Pattern.DOTALL);

    private Literal() {}

    /** Formats a value, including nested list elements and map values. */
    public static String of(@Nullable Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(Literal::of).collect(Collectors.joining(", ", "[", "]"));
        }
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> entry.getKey() + "=" + of(entry.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
        }
        return value instanceof String text && AMBIGUOUS_STRING.matcher(text).matches()
                ? '"' + text + '"'
                : String.valueOf(value);
    }
}
