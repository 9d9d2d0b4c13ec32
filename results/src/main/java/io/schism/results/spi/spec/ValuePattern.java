package io.schism.results.spi.spec;

import io.schism.base.spi.input.InputValue;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A pattern for a JSON value, as a {@link BugMatch} writes it. Immutable.
 *
 * <ul>
 *   <li>Text matches a value with the same text, in which {@code *} stands for any characters. {@code absent} matches a
 *       missing value, and {@code <N} and {@code >N} compare whole numbers.
 *   <li>A list matches if one of its alternatives does.
 *   <li>A mapping matches an object if each of its members does.
 * </ul>
 *
 * <p>An array is searched for one element that matches. Text searches the values of an object in the same way.
 */
public final class ValuePattern {
    private static final Pattern COMPARISON = Pattern.compile("[<>]-?\\d{1,18}");

    private final Object pattern;

    ValuePattern(InputValue input) {
        pattern = input.toJson();
    }

    /** Returns the pattern for the members of an object. If the key is missing, any object matches. */
    static ValuePattern ofObject(InputValue parent, String key) {
        InputValue input = parent.find(key).orElseGet(() -> InputValue.of(key, Map.of()));
        if (input.isScalar() || input.isList()) {
            throw input.invalid("must be a mapping, such as {key: value}");
        }
        return new ValuePattern(input);
    }

    /** Returns whether this pattern requires nothing of an object. */
    public boolean isEmpty() {
        return pattern.equals(Map.of());
    }

    /** Returns each alternative of text up to its first wildcard, without those that start with one. */
    Stream<String> prefixes() {
        return (pattern instanceof List<?> alternatives ? alternatives.stream() : Stream.of(pattern))
                .map(text -> text.toString().split(" \\(|\\*", 2)[0])
                .filter(prefix -> !prefix.isEmpty());
    }

    /** Returns whether a JSON value matches; null stands for a missing value. */
    public boolean matches(@Nullable Object value) {
        return isEmpty() || matches(pattern, value);
    }

    private static boolean matches(Object pattern, @Nullable Object value) {
        if (pattern instanceof List<?> alternatives) {
            return alternatives.stream().anyMatch(alternative -> matches(alternative, value));
        }
        if (value == null || value.equals(List.of())) {
            return pattern.equals("absent");
        }
        if (value instanceof Collection<?> elements) {
            return elements.stream().anyMatch(element -> element != null && matches(pattern, element));
        }
        if (value instanceof Map<?, ?> object) {
            return pattern instanceof Map<?, ?> members
                    ? members.entrySet().stream()
                            .allMatch(member -> matches(member.getValue(), object.get(member.getKey())))
                    : matches(pattern, object.values());
        }
        return pattern instanceof String text && matchesScalar(text, value);
    }

    private static boolean matchesScalar(String pattern, Object value) {
        if (value instanceof Number number && COMPARISON.matcher(pattern).matches()) {
            long bound = Long.parseLong(pattern.substring(1));
            return pattern.startsWith("<") ? number.longValue() < bound : number.longValue() > bound;
        }
        if (!pattern.contains("*")) {
            return pattern.equals(value.toString());
        }
        return value.toString()
                .matches(Stream.of(pattern.split("\\*", -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining(".*", "(?s)", "")));
    }

    @Override
    public String toString() {
        return pattern.toString();
    }
}
