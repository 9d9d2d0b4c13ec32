package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.TimeFormat;
import io.schism.results.internal.text.OperationText;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The template model for a checker's details. Each tree node is a scalar, a JSON object or a table; the record
 * components for the other two forms are empty.
 *
 * @param text a scalar value
 * @param branches the members of an object
 * @param head the column names of a table
 * @param lines the rows of a table
 */
record DetailTree(String text, List<Branch> branches, List<String> head, List<List<String>> lines) {
    private static final int MAX_ROWS = 200;
    private static final int MAX_DEPTH = 6;
    private static final Pattern UNIT = Pattern.compile("(?<=.)(Nanos|Millis|Ms|[-_](nanos|millis|ms))$");

    /** The keys of times on the run's clock. The other keys with a unit are those of durations. */
    private static final Set<String> MOMENTS = Set.of("firstViolationNanos", "timeNanos", "fromNanos", "toNanos");

    /** A member of an object. */
    record Branch(String name, DetailTree tree) {}

    static DetailTree of(Map<String, ? extends @Nullable Object> details, TimeFormat times) {
        return tree(details, "", 0, times);
    }

    /** Returns whether this node is a table. */
    boolean table() {
        return !head.isEmpty();
    }

    /** Returns whether this node is an object. */
    boolean object() {
        return !branches.isEmpty();
    }

    private static DetailTree tree(@Nullable Object value, String name, int depth, TimeFormat times) {
        if (value instanceof Map<?, ?> map && !map.isEmpty() && depth < MAX_DEPTH) {
            List<Branch> branches = new ArrayList<>();
            map.forEach((key, member) -> branches.add(
                    new Branch(label(String.valueOf(key)), tree(member, key + unit(name), depth + 1, times))));
            return new DetailTree("", branches, List.of(), List.of());
        }
        if (value instanceof List<?> list && !list.isEmpty() && list.stream().allMatch(Map.class::isInstance)) {
            return table(list, times);
        }
        return new DetailTree(formatScalar(name, value, times), List.of(), List.of(), List.of());
    }

    private static DetailTree table(List<?> objects, TimeFormat times) {
        Set<String> names = new LinkedHashSet<>();
        objects.forEach(object -> ((Map<?, ?>) object).keySet().forEach(key -> names.add(String.valueOf(key))));
        List<List<String>> lines = new ArrayList<>();
        for (Object object : objects.subList(0, Math.min(MAX_ROWS, objects.size()))) {
            lines.add(names.stream()
                    .map(name -> ((Map<?, ?>) object).containsKey(name)
                            ? formatScalar(name, ((Map<?, ?>) object).get(name), times)
                            : "")
                    .toList());
        }
        return new DetailTree(
                "", List.of(), names.stream().map(DetailTree::label).toList(), lines);
    }

    private static String formatScalar(String name, @Nullable Object value, TimeFormat times) {
        if (value instanceof Number number && MOMENTS.contains(name)) {
            return times.moment(number.longValue());
        }
        if (value instanceof Number number && (name.endsWith("Nanos") || name.endsWith("nanos"))) {
            return Formats.duration(number.longValue());
        }
        if (value instanceof Number number && name.matches(".*([Mm]illis|Ms|[-_]ms)")) {
            return Formats.duration(Math.round(number.doubleValue() * 1e6));
        }
        if (value instanceof String text) {
            return OperationText.truncate(text);
        }
        if (value instanceof Long number) {
            return Formats.count(number);
        }
        if (value instanceof Double number) {
            return String.format(Locale.ROOT, "%,.3f", number).replaceAll("\\.?0+$", "");
        }
        if (value instanceof List<?> list
                && list.stream().noneMatch(element -> element instanceof List || element instanceof Map)) {
            return list.stream().limit(MAX_ROWS).map(OperationText::value).collect(Collectors.joining(", "));
        }
        return OperationText.value(value);
    }

    /** Returns the unit suffix of a key, such as {@code Ms}, or an empty string. */
    private static String unit(String name) {
        Matcher unit = UNIT.matcher(name);
        return unit.find() ? unit.group() : "";
    }

    /** Converts a key to a label: {@code longestOutageNanos} → {@code longest outage}. */
    private static String label(String name) {
        return UNIT.matcher(name)
                .replaceFirst("")
                .replaceAll("(?<=[a-z0-9])(?=[A-Z])", " ")
                .replace('_', ' ')
                .toLowerCase(Locale.ROOT);
    }
}
