package io.schism.tune.internal.command;

import io.schism.base.spi.text.Formats;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A table of text, for both the console and the page. */
record Table(String title, List<String> headers, List<Row> rows) {
    record Row(List<String> cells) {}

    static Table of(String title, List<String> headers, Stream<List<String>> rows) {
        return new Table(title, headers, rows.map(Row::new).toList());
    }

    /** Formats the title, and below it the indented columns. */
    String text() {
        List<Function<Row, String>> columns = IntStream.range(0, headers.size())
                .<Function<Row, String>>mapToObj(column -> row -> row.cells.get(column))
                .toList();
        return title + "\n" + Formats.table(headers, rows, columns).indent(2);
    }
}
