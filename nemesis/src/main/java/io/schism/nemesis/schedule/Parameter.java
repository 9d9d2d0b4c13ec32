package io.schism.nemesis.schedule;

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
    private final String usual;
    private final String meaning;
    private final String range;
    private final Function<String, Optional<T>> reader;

    /**
     * Creates a parameter with a custom parser.
     *
     * @param usual the default as written in a plan, or the range of a random default: {@code "random, 11ms to 288s"}
     * @param range a description of the valid values that completes "must be"
     * @param reader the parser, which returns empty for invalid values
     */
    public Parameter(String name, String usual, String meaning, String range, Function<String, Optional<T>> reader) {
        this.name = Objects.requireNonNull(name, "name");
        this.usual = Objects.requireNonNull(usual, "usual");
        this.meaning = Objects.requireNonNull(meaning, "meaning");
        this.range = Objects.requireNonNull(range, "range");
        this.reader = Objects.requireNonNull(reader, "reader");
    }

    /** Creates a non-negative duration parameter. {@code usual} is the default as written in a plan. */
    public static Parameter<Duration> duration(String name, String usual, String meaning) {
        return new Parameter<>(
                name,
                usual,
                meaning,
                "a duration such as 500ms",
                text -> Durations.parse(text).filter(time -> !time.isNegative()));
    }

    /** Creates a floating-point parameter. {@code usual} is the default as written in a plan. */
    public static Parameter<Double> number(String name, String usual, String meaning) {
        return new Parameter<>(name, usual, meaning, "a number", Parameter::parseNumber);
    }

    /** Creates a positive integer parameter. {@code usual} is the default as written in a plan. */
    public static Parameter<Integer> count(String name, String usual, String meaning) {
        return new Parameter<>(
                name,
                usual,
                meaning,
                "a whole number, 1 or more",
                text -> parseNumber(text)
                        .filter(number -> number >= 1 && number <= Integer.MAX_VALUE && number == Math.rint(number))
                        .map(Double::intValue));
    }

    /** Creates a parameter that accepts one of the given choices. {@code usual} is the default. */
    public static <T> Parameter<T> choice(
            String name, String usual, String meaning, List<T> choices, Function<T, String> word) {
        return new Parameter<>(
                name,
                usual,
                meaning,
                "one of " + choices.stream().map(word).collect(Collectors.joining(", ")),
                text -> choices.stream()
                        .filter(choice -> word.apply(choice).equals(text))
                        .findFirst());
    }

    /**
     * Creates an enum parameter. Constants are written in lower case with dashes: {@code AS_RELEASED} is
     * {@code as-released}.
     */
    public static <E extends Enum<E>> Parameter<E> choice(String name, E usual, String meaning) {
        List<E> usualFirst = Stream.concat(
                        Stream.of(usual),
                        Arrays.stream(usual.getDeclaringClass().getEnumConstants())
                                .filter(each -> each != usual))
                .toList();
        return choice(name, word(usual), meaning, usualFirst, Parameter::word);
    }

    /**
     * Creates a comma-separated set of enum constants, spelled as for {@link #choice(String, Enum, String)}. Defaults
     * to {@code none}.
     */
    public static <E extends Enum<E>> Parameter<Set<E>> some(String name, Class<E> type, String meaning) {
        Map<String, E> all = Arrays.stream(type.getEnumConstants())
                .collect(Collectors.toMap(Parameter::word, each -> each, (one, other) -> one, LinkedHashMap::new));
        String range = "none, or some of " + String.join(",", all.keySet());
        return new Parameter<>(name, "none", meaning, range, text -> {
            List<String> given = text.equals("none") ? List.of() : List.of(text.split(",", -1));
            return all.keySet().containsAll(given)
                    ? Optional.of(given.stream().map(all::get).collect(Collectors.toUnmodifiableSet()))
                    : Optional.empty();
        });
    }

    private static String word(Enum<?> constant) {
        return constant.toString().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Creates a parameter that is {@code on} or {@code off}. */
    public static Parameter<Boolean> onOff(String name, boolean usual, String meaning) {
        return choice(name, usual ? "on" : "off", meaning, List.of(usual, !usual), on -> on ? "on" : "off");
    }

    /** Creates a duration parameter in whole milliseconds, with inclusive bounds. */
    public static Parameter<Duration> duration(
            String name, String usual, Duration least, Duration most, String meaning) {
        return new Parameter<>(
                name,
                usual,
                meaning,
                "a duration from " + Durations.written(least) + " to " + Durations.written(most)
                        + " in whole milliseconds",
                text -> Durations.parse(text)
                        .filter(given -> given.compareTo(least) >= 0 && given.compareTo(most) <= 0)
                        .filter(given -> given.equals(Duration.ofMillis(given.toMillis()))));
    }

    /** Creates an integer parameter with inclusive bounds. */
    public static Parameter<Long> number(String name, long usual, long least, long most, String meaning) {
        return new Parameter<>(
                name,
                Long.toString(usual),
                meaning,
                "a number from " + least + " to " + most,
                text -> Optional.of(text)
                        .filter(given -> given.matches("-?\\d{1,18}"))
                        .map(Long::valueOf)
                        .filter(value -> value >= least && value <= most));
    }

    /** Creates a parameter that accepts any text. */
    public static Parameter<String> text(String name, String usual, String meaning) {
        return new Parameter<>(name, usual, meaning, "any text", Optional::of);
    }

    /**
     * Returns a copy restricted by a predicate. {@code allowed} describes the restriction, such as {@code "0 to 1"}.
     */
    public Parameter<T> in(String allowed, Predicate<T> passes) {
        return new Parameter<>(
                name,
                usual,
                meaning,
                range + ", " + allowed,
                text -> reader.apply(text).filter(passes));
    }

    /** Returns the name used in plans. */
    public String name() {
        return name;
    }

    /** Returns the default as written in a plan, or a description of the random default. */
    public String usual() {
        return usual;
    }

    /** Returns the description for help texts. */
    public String meaning() {
        return meaning;
    }

    /** Returns a description of the valid values. */
    public String range() {
        return range;
    }

    /** Returns whether the text is a valid value. */
    public boolean accepts(String text) {
        return reader.apply(text).isPresent();
    }

    /**
     * Parses a value.
     *
     * @throws IllegalArgumentException if it is invalid; the message describes the valid values
     */
    public T parse(String text) {
        return reader.apply(text)
                .orElseThrow(() -> new IllegalArgumentException(name + " (" + text + ") must be " + range));
    }

    private static Optional<Double> parseNumber(String text) {
        try {
            return Optional.of(Double.parseDouble(text)).filter(Double::isFinite);
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }
}
