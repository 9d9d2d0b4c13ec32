package io.schism.cli.spi.console;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** A table in plain text; each column is as wide as its widest entry. */
public final class Columns {
    private Columns() {}

    /** Formats a header line and one line per row. Each column function extracts a cell from a row. */
    public static <T> String aligned(List<String> headers, List<T> rows, List<Function<T, String>> columns) {
        List<List<String>> lines = new ArrayList<>();
        lines.add(headers);
        rows.forEach(row ->
                lines.add(columns.stream().map(column -> column.apply(row)).toList()));
        StringBuilder text = new StringBuilder();
        for (List<String> line : lines) {
            StringBuilder written = new StringBuilder();
            for (int column = 0; column < line.size(); column++) {
                written.append(line.get(column))
                        .append(" "
                                .repeat(width(lines, column)
                                        + 2
                                        - line.get(column).length()));
            }
            text.append(written.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }

    private static int width(List<List<String>> lines, int column) {
        return lines.stream().mapToInt(line -> line.get(column).length()).max().orElse(0);
    }
}
