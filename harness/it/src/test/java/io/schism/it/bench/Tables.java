package io.schism.it.bench;

import io.schism.it.bench.Contender.Role;
import io.schism.it.bench.Measurement.Outcome;
import io.schism.it.bench.Ratio.Value;
import io.schism.it.bench.Row.Input;
import io.schism.it.bench.Row.Trait;
import io.schism.it.bench.Row.Variant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/** Formats the results of the benchmark as Markdown. */
final class Tables {
    static final String COMMANDS_HEADER = """
            | Row | Input | Program | Wall, s | CPU, s | Peak, MB | Result |
            | --- | --- | --- | --: | --: | --: | --: |""";

    private Tables() {}

    /** Returns a line for each command of a row. */
    static List<String> commands(RowResult result) {
        List<String> lines = new ArrayList<>();
        result.measurements()
                .forEach((key, measurement) -> lines.add(line(List.of(
                        result.row().name(),
                        (key.input().scale() == 1 ? "usual" : "tenfold")
                                + (result.row().has(Trait.HISTORIES)
                                        ? ", " + key.input().variant().label()
                                        : ""),
                        key.role().label,
                        format("%.2f", measurement.wall()),
                        format("%.2f", measurement.cpu()),
                        format("%,.0f", measurement.megabytes()),
                        figure(result.row(), measurement)))));
        return lines;
    }

    /** Returns the table of ratios. It starts with the row that exceeds a target by the largest factor. */
    static List<String> ratios(List<RowResult> results) {
        List<Ratio> columns = Stream.of(Ratio.values())
                .filter(ratio -> results.stream()
                        .anyMatch(result -> !ratio.values(result, Role.THIS).isEmpty()))
                .toList();
        List<String> headings = new ArrayList<>(List.of("Row", "Usual size", "Usual", "Tenfold"));
        columns.forEach(ratio -> headings.add(ratio.heading + " (at most " + ratio.target + ")"));
        List<String> lines = new ArrayList<>();
        lines.add(line(headings));
        lines.add("| --- | --- |" + " --: |".repeat(headings.size() - 2));
        results.stream()
                .sorted(Comparator.comparing(Tables::worst, Value.ORDER.reversed()))
                .forEach(result -> lines.add(ratios(result, columns)));
        return lines;
    }

    private static String ratios(RowResult result, List<Ratio> columns) {
        List<String> cells =
                new ArrayList<>(List.of(result.row().name(), result.row().size()));
        for (int scale : List.of(1, 10)) {
            cells.add(ofBothBuilds(role -> result.get(role, new Input(Variant.VALID, scale))
                    .map(measurement -> figure(result.row(), measurement))
                    .orElse("")));
        }
        for (Ratio ratio : columns) {
            cells.add(
                    ratio.comparesContenders()
                            ? cell(ratio, result, Role.THIS)
                            : ofBothBuilds(role -> cell(ratio, result, role)));
        }
        return line(cells);
    }

    private static String cell(Ratio ratio, RowResult result, Role role) {
        List<Value> values = ratio.values(result, role);
        if (values.isEmpty()) {
            return "";
        }
        Value worst = values.get(values.size() - 1);
        boolean missed = role == Role.THIS && (worst.outcome() != Outcome.DONE || worst.number() > ratio.target);
        return (ratio.comparesContenders() && values.size() > 1 ? values.get(0) + " to " : "")
                + (missed ? "**" + worst + "**" : worst);
    }

    /** Returns the largest ratio of this build as a multiple of its target, with the worst outcome of the row. */
    private static Value worst(RowResult result) {
        double factor = Stream.of(Ratio.values())
                .flatMapToDouble(ratio ->
                        ratio.values(result, Role.THIS).stream().mapToDouble(value -> value.number() / ratio.target))
                .max()
                .orElse(0);
        Outcome outcome = result.measurements().entrySet().stream()
                .filter(entry -> entry.getKey().role() == Role.THIS)
                .map(entry -> entry.getValue().outcome())
                .max(Comparator.naturalOrder())
                .orElse(Outcome.DONE);
        return new Value(factor, outcome);
    }

    private static String ofBothBuilds(Function<Role, String> text) {
        String other = text.apply(Role.OTHER);
        return text.apply(Role.THIS) + (other.isEmpty() ? "" : " (" + other + ")");
    }

    private static String figure(Row row, Measurement measurement) {
        return switch (measurement.outcome()) {
            case DONE ->
                row.unit().isEmpty()
                        ? format(measurement.seconds() < 0.1 ? "%.3f s" : "%.2f s", measurement.seconds())
                        : format(measurement.cost() > 0.1 ? "%.1f " : "%,.0f ", 1 / measurement.cost()) + row.unit()
                                + "/s";
            case STOPPED -> format("stopped at %.0f s", measurement.wall());
            case UNKNOWN, FAILED -> measurement.outcome().label;
        };
    }

    private static String format(String format, double number) {
        return String.format(Locale.ROOT, format, number);
    }

    private static String line(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |";
    }
}
