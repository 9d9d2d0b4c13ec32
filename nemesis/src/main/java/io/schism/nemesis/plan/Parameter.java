package io.schism.nemesis.plan;

import io.schism.base.spi.input.Durations;
import io.schism.checkers.UsageException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A parameter of a planned fault, or a {@code --set} setting of a system. Validates values and supplies the text for
 * help and reference pages. Immutable.
 *
 * <pre>{@code
 * static final Parameter<Duration> DELAY = Parameter.duration("delay", "50ms", "how much later packets arrive");
 * …
 * Duration delay = planned.get(DELAY);
 * }</pre>
 */
public final class Parameter<T> {
    private final String name;
    private final String defaultValue;
    private final String description;
    private final String range;
    private final List<String> choices;
    private final Function<String, Optional<T>> parser;

    /**
     * Creates a parameter with a custom parser.
     *
     * @param defaultValue the default as written in a plan, or the range of a random default: {@code "random, 11ms to
     *     288s"}
     * @param range a description of the valid values that completes "must be"
     * @param parser the parser, which returns empty for invalid values
     */
    public Parameter(
            String name, String defaultValue, String description, String range, Function<String, Optional<T>> parser) {
        this(name, defaultValue, description, range, List.of(), parser);
    }

    private Parameter(
            String name,
            String defaultValue,
            String description,
            String range,
            List<String> choices,
            Function<String, Optional<T>> parser) {
        this.choices = choices;
        this.name = Objects.requireNonNull(name, "name");
        this.defaultValue = Objects.requireNonNull(defaultValue, "defaultValue");
        this.description = Objects.requireNonNull(description, "description");
        this.range = Objects.requireNonNull(range, "range");
        this.parser = Objects.requireNonNull(parser, "parser");
    }

    /** Returns this parameter with another default, as written in a plan. */
    public Parameter<T> withDefault(String value) {
        return new Parameter<>(name, value, description, range, choices, parser);
    }

    /** Creates a non-negative duration parameter. {@code defaultValue} is the default as written in a plan. */
    public static Parameter<Duration> duration(String name, String defaultValue, String description) {
        return new Parameter<>(
                name,
                defaultValue,
                description,
                "a duration such as 500ms",
                text -> Durations.parse(text).filter(time -> !time.isNegative()));
    }

    /** Creates a floating-point parameter. {@code defaultValue} is the default as written in a plan. */
    public static Parameter<Double> number(String name, String defaultValue, String description) {
        return new Parameter<>(name, defaultValue, description, "a number", Parameter::parseNumber);
    }

    /** Creates a positive integer parameter. {@code defaultValue} is the default as written in a plan. */
    public static Parameter<Integer> count(String name, String defaultValue, String description) {
        return new Parameter<>(
                name,
                defaultValue,
                description,
                "a whole number, 1 or more",
                text -> parseNumber(text)
                        .filter(number -> number >= 1 && number <= Integer.MAX_VALUE && number == Math.rint(number))
                        .map(Double::intValue));
    }

    /** Creates a parameter that accepts one of the given choices. {@code defaultValue} is the default. */
    public static <T> Parameter<T> choice(
            String name, String defaultValue, String description, List<T> choices, Function<T, String> id) {
        return new Parameter<>(
                name,
                defaultValue,
                description,
                "one of " + choices.stream().map(id).collect(Collectors.joining(", ")),
                choices.stream().map(id).toList(),
                text -> choices.stream()
                        .filter(choice -> id.apply(choice).equals(text))
                        .findFirst());
    }

    /**
     * Creates an enum parameter. Constants are written in lower case with dashes: {@code AS_RELEASED} is
     * {@code as-released}.
     */
    public static <E extends Enum<E>> Parameter<E> choice(String name, E defaultValue, String description) {
        List<E> defaultFirst = Stream.concat(
                        Stream.of(defaultValue),
                        Arrays.stream(defaultValue.getDeclaringClass().getEnumConstants())
                                .filter(each -> each != defaultValue))
                .toList();
        return choice(name, id(defaultValue), description, defaultFirst, Parameter::id);
    }

    /**
     * Creates a comma-separated set of enum constants, spelled as for {@link #choice(String, Enum, String)}. Defaults
     * to {@code none}.
     */
    public static <E extends Enum<E>> Parameter<Set<E>> enumSet(String name, Class<E> type, String description) {
        Map<String, E> all = Arrays.stream(type.getEnumConstants())
                .collect(Collectors.toMap(Parameter::id, each -> each, (one, other) -> one, LinkedHashMap::new));
        String range = "none, or some of " + String.join(",", all.keySet());
        return new Parameter<>(name, "none", description, range, text -> {
            List<String> input = text.equals("none") ? List.of() : List.of(text.split(",", -1));
            return all.keySet().containsAll(input)
                    ? Optional.of(input.stream().map(all::get).collect(Collectors.toUnmodifiableSet()))
                    : Optional.empty();
        });
    }

    private static String id(Enum<?> constant) {
        return constant.toString().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Creates a parameter that is {@code on} or {@code off}. */
    public static Parameter<Boolean> onOff(String name, boolean defaultValue, String description) {
        return choice(
                name,
                defaultValue ? "on" : "off",
                description,
                List.of(defaultValue, !defaultValue),
                on -> on ? "on" : "off");
    }

    /** Creates a duration parameter in whole milliseconds, with inclusive bounds. */
    public static Parameter<Duration> duration(
            String name, String defaultValue, Duration min, Duration max, String description) {
        return new Parameter<>(
                name,
                defaultValue,
                description,
                "a duration from " + Durations.format(min) + " to " + Durations.format(max) + " in whole milliseconds",
                text -> Durations.parse(text)
                        .filter(input -> input.compareTo(min) >= 0 && input.compareTo(max) <= 0)
                        .filter(input -> input.equals(Duration.ofMillis(input.toMillis()))));
    }

    /** Creates an integer parameter with inclusive bounds. */
    public static Parameter<Long> number(String name, long defaultValue, long min, long max, String description) {
        return new Parameter<>(
                name,
                Long.toString(defaultValue),
                description,
                "a number from " + min + " to " + max,
                text -> Optional.of(text)
                        .filter(input -> input.matches("-?\\d{1,18}"))
                        .map(Long::valueOf)
                        .filter(value -> value >= min && value <= max));
    }

    /** Creates a parameter that accepts any text. */
    public static Parameter<String> text(String name, String defaultValue, String description) {
        return new Parameter<>(name, defaultValue, description, "any text", Optional::of);
    }

    /**
     * Returns a copy that accepts only values that match the predicate. {@code allowed} describes those values, such as
     * {@code "0 to 1"}.
     */
    public Parameter<T> restrict(String allowed, Predicate<T> predicate) {
        return new Parameter<>(
                name,
                defaultValue,
                description,
                range + ", " + allowed,
                text -> parser.apply(text).filter(predicate));
    }

    /** Returns the valid values of a {@linkplain #choice choice}, or an empty list for any other parameter. */
    public List<String> choices() {
        return choices;
    }

    /** Returns the name used in plans. */
    public String name() {
        return name;
    }

    /**
     * Returns whether a key names this parameter. A name such as {@code raft.*} stands for all keys with that prefix.
     */
    public boolean matches(String key) {
        return name.endsWith("*")
                ? key.matches(Pattern.quote(name.substring(0, name.length() - 1)) + "[\\w.-]+")
                : name.equals(key);
    }

    /** Returns the default as written in a plan, or a description of the random default. */
    public String defaultValue() {
        return defaultValue;
    }

    /** Returns the description for help texts. */
    public String description() {
        return description;
    }

    /** Returns a description of the valid values. */
    public String range() {
        return range;
    }

    /**
     * Returns the spelling that all texts with the same value share, such as {@code 1s} for {@code 1000ms}. An invalid
     * text is returned unchanged.
     */
    public String canonical(String text) {
        Object value = parser.apply(text).orElse(null);
        if (value == null || !choices.isEmpty()) {
            return text;
        }
        if (value instanceof Number && parseNumber(text).isPresent()) {
            return new BigDecimal(value.toString()).stripTrailingZeros().toPlainString();
        }
        if (value instanceof Set) {
            return Stream.of(text.split(",", -1)).distinct().sorted().collect(Collectors.joining(","));
        }
        // This also covers the native settings of a system, which are passed through as text.
        return Durations.parse(text).map(Durations::format).orElse(text);
    }

    /** Returns whether the text is a valid value. */
    public boolean accepts(String text) {
        return parser.apply(text).isPresent();
    }

    /**
     * Parses a value.
     *
     * @throws UsageException if it is invalid; the message describes the valid values
     */
    public T parse(String text) {
        return parser.apply(text).orElseThrow(() -> new UsageException(name + " (" + text + ") must be " + range));
    }

    private static Optional<Double> parseNumber(String text) {
        try {
            return Optional.of(Double.parseDouble(text)).filter(Double::isFinite);
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }
}
