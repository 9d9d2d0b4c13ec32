package io.schism.results.spi.spec;

import io.schism.base.spi.input.Durations;
import io.schism.base.spi.input.InputValue;
import io.schism.base.spi.input.Sizes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The general {@link ValueType}s. */
final class ValueTypes {

    private static final String AMOUNT = "[0-9]*\\.?[0-9]+";
    private static final String TIME = "(" + AMOUNT + "(h|m|s|ms|us|µs|ns))+";
    private static final Pattern BUILTIN = Pattern.compile(TestSpec.BUILTIN + "[\\w,-]*");

    /** An editor may take text such as {@code 3.5} or {@code off} for a number or a boolean. */
    private static final Map<String, Object> ANY_SCALAR = Map.of("type", List.of("string", "number", "boolean"));

    static final ValueType<String> TEXT = new Scalar<>(InputValue::text, text -> text, ANY_SCALAR);

    static final ValueType<Integer> INTEGER =
            new Scalar<>(input -> input.number(Integer::valueOf), number -> number, Map.of("type", "integer"));

    static final ValueType<Long> LONG =
            new Scalar<>(input -> input.number(Long::valueOf), number -> number, Map.of("type", "integer"));

    static final ValueType<Double> NUMBER = new Scalar<>(
            input -> input.number(Double::valueOf), ValueTypes::withoutZeroFraction, Map.of("type", "number"));

    static final ValueType<Duration> DURATION =
            new Scalar<>(Durations::read, Durations::format, Map.of("type", "string", "pattern", "^" + TIME + "$"));

    /** A duration in which a bare number means seconds, as in Jepsen. */
    static final ValueType<Duration> DURATION_OR_SECONDS = new Scalar<>(
            input -> Durations.read(input.text().matches(AMOUNT) ? input.withText(input.text() + "s") : input),
            Durations::format,
            numberOr(TIME));

    /** A size in bytes. */
    static final ValueType<Long> SIZE = new Scalar<>(
            input -> Sizes.parse(input.name(), input.text()),
            bytes -> bytes == 0 ? "0" : Sizes.format(bytes),
            numberOr("0|" + AMOUNT + " ?[kKmMgGtT][bB]?"));

    static final ValueType<String> PERCENTAGE =
            matching("(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?) ?%", "is not a percentage; write it as 1% or 0.5%");

    /** A count, or a count per node such as {@code 2n}. */
    static final ValueType<String> COUNT_OR_PER_NODE = new Scalar<>(
            matching("-?[0-9]{1,7}n?", "must be a number such as 10, or 2n for two per node")::read,
            text -> text.endsWith("n") ? text : Integer.valueOf(text),
            numberOr("[0-9]+n?"));

    static final ValueType<Boolean> SWITCH = new Switch();

    /** Names, which may also be separated by commas. */
    static final ValueType<List<String>> NAMES = new Texts(true);

    /** Comma-separated text, which a file may also give as a list. */
    static final ValueType<String> JOINED_NAMES = new Scalar<>(
            input -> input.isScalar() ? input.text() : String.join(",", NAMES.read(input)),
            text -> text,
            NAMES.schema());

    static final ValueType<List<String>> TEXTS = new Texts(false);

    static final ValueType<Map<String, String>> MAPPING = new Mapping();

    static final ValueType<String> PATH = new Location(text -> true, text -> false);

    static final ValueType<String> PATH_OR_BUILTIN =
            new Location(text -> !text.startsWith(TestSpec.BUILTIN), BUILTIN.asMatchPredicate());

    /** A path if it has a slash, and otherwise a version or a program on the {@code PATH}. */
    static final ValueType<String> PROGRAM = new Location(text -> text.contains("/"), text -> false);

    /** A {@link #PROGRAM}, or an image. A tag or a digest tells an image with a slash from a relative path. */
    static final ValueType<String> PROGRAM_OR_IMAGE =
            new Location(text -> text.contains("/") && !text.matches("\\w.*[:@][^/]+"), text -> false);

    private ValueTypes() {}

    /** Returns the type of text that matches a regular expression. */
    static ValueType<String> matching(String regex, String problem) {
        return new Scalar<>(
                input -> Optional.of(input.text())
                        .filter(text -> text.matches(regex))
                        .orElseThrow(() -> input.invalid(problem)),
                text -> text,
                Map.of("type", "string", "pattern", "^(" + regex + ")$"));
    }

    /** Returns the schema of a mapping that has no other members than these. */
    static Map<String, Object> objectSchema(Map<String, ValueType<?>> members, List<String> required) {
        Map<String, Object> properties = new TreeMap<>();
        members.forEach((name, type) -> properties.put(name, type.schema()));
        return Map.of("type", "object", "properties", properties, "required", required, "additionalProperties", false);
    }

    private static Map<String, Object> numberOr(String regex) {
        return Map.of("type", List.of("string", "number"), "pattern", "^(" + regex + ")$");
    }

    private static Object withoutZeroFraction(double number) {
        if (number == Math.rint(number) && Math.abs(number) < 1e15) {
            return (long) number;
        }
        return number;
    }

    private record Scalar<T>(Function<InputValue, T> reader, Function<T, Object> writer, Map<String, Object> schema)
            implements ValueType<T> {

        @Override
        public T read(InputValue input) {
            return reader.apply(input);
        }

        @Override
        public Object write(T value) {
            return writer.apply(value);
        }
    }

    private static final class Switch implements ValueType<Boolean> {

        @Override
        public Boolean read(InputValue input) {
            return input.isTrue();
        }

        @Override
        public Object write(Boolean value) {
            return value;
        }

        @Override
        public Map<String, Object> schema() {
            return Map.of("type", "boolean");
        }

        @Override
        public TestKey.Syntax syntax() {
            return TestKey.Syntax.SWITCH;
        }
    }

    private record Texts(boolean commaSeparated) implements ValueType<List<String>> {

        @Override
        public List<String> read(InputValue input) {
            Stream<String> texts = input.oneOrMore().stream().map(InputValue::text);
            return commaSeparated
                    ? texts.flatMap(text -> Stream.of(text.split(",", -1)))
                            .map(String::strip)
                            .filter(name -> !name.isEmpty())
                            .toList()
                    : texts.toList();
        }

        @Override
        public Object write(List<String> value) {
            return value;
        }

        @Override
        public Map<String, Object> schema() {
            return Map.of("type", List.of("array", "string"), "items", ANY_SCALAR);
        }

        @Override
        public TestKey.Syntax syntax() {
            return TestKey.Syntax.REPEATABLE;
        }

        @Override
        public List<String> parse(String option, List<String> arguments) {
            InputValue input = InputValue.of(option, arguments);
            if (read(input).isEmpty()) {
                throw input.invalid("is empty; give it a value or omit it");
            }
            return read(input);
        }

        @Override
        public List<String> format(List<String> value) {
            return commaSeparated ? List.of(String.join(",", value)) : value;
        }
    }

    private static final class Mapping implements ValueType<Map<String, String>> {

        @Override
        public Map<String, String> read(InputValue input) {
            Map<String, String> values = new LinkedHashMap<>();
            input.members().forEach((name, value) -> values.put(name, value.text()));
            return Collections.unmodifiableMap(values);
        }

        @Override
        public Object write(Map<String, String> value) {
            return value;
        }

        @Override
        public Map<String, Object> schema() {
            return Map.of("type", "object", "additionalProperties", ANY_SCALAR);
        }

        @Override
        public TestKey.Syntax syntax() {
            return TestKey.Syntax.REPEATABLE;
        }

        @Override
        public Map<String, String> parse(String option, List<String> arguments) {
            Map<String, String> values = new LinkedHashMap<>();
            for (String argument : arguments) {
                String[] pair = argument.split("=", 2);
                if (pair.length < 2) {
                    throw InputValue.of(option, argument).invalid("has no value; write it as KEY=VALUE");
                }
                values.put(pair[0], pair[1]);
            }
            return Collections.unmodifiableMap(values);
        }

        @Override
        public List<String> format(Map<String, String> value) {
            return value.entrySet().stream()
                    .map(entry -> entry.getKey() + "=" + entry.getValue())
                    .toList();
        }
    }

    private record Location(Predicate<String> isPath, Predicate<String> isBuiltin) implements ValueType<String> {

        @Override
        public String read(InputValue input) {
            var _ = input.path();
            return input.text();
        }

        @Override
        public Object write(String value) {
            return value;
        }

        @Override
        public Map<String, Object> schema() {
            return ANY_SCALAR;
        }

        /** Does not normalize {@code ..}, whose meaning depends on symbolic links. */
        @Override
        public String resolve(String value, Path directory) {
            return isPath.test(value)
                    ? directory.resolve(value.replaceFirst("^(\\./+)+", "")).toString()
                    : value;
        }

        @Override
        public boolean isSelfContained(String value) {
            return isBuiltin.test(value);
        }
    }
}
