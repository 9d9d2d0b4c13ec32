package io.schism.results.spi.report;

import io.schism.results.spi.run.Resources;
import io.schism.results.spi.run.Resources.Metric;
import io.schism.results.spi.run.Resources.Point;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The report's section on resource usage: the model for {@code resources.mustache} and the data for
 * {@code resources.js}.
 *
 * @param charts one chart per measured metric
 * @param growth the notes about steady growth
 */
record ResourceSection(List<Chart> charts, List<String> growth) {
    /** The maximum number of points per chart, over all nodes. */
    private static final int MAX_POINTS = 3_000;

    /** The chart of one metric, with one row of its legend per node. */
    record Chart(String id, String title, List<Row> rows) {}

    /** The first, highest and last value of one node, and the number of its line's color. */
    record Row(String node, int line, String first, String peak, String last) {}

    static ResourceSection of(Resources resources) {
        List<Chart> charts = new ArrayList<>();
        for (Metric metric : Metric.values()) {
            List<Row> rows = new ArrayList<>();
            resources
                    .series(metric)
                    .forEach((node, points) -> rows.add(new Row(
                            node,
                            line(resources, node),
                            metric.format(points.get(0).value()),
                            metric.format(peak(points).value()),
                            metric.format(points.getLast().value()))));
            if (!rows.isEmpty()) {
                charts.add(new Chart(metric.name(), title(metric), rows));
            }
        }
        return new ResourceSection(
                charts,
                resources.describeGrowth().stream()
                        .map(RunDescription::asSentence)
                        .toList());
    }

    boolean any() {
        return !charts.isEmpty();
    }

    /** Returns the lines of each chart by its id. A point is a time in milliseconds and a value. */
    static Map<String, Plot> json(Resources resources) {
        Map<String, Plot> json = new LinkedHashMap<>();
        for (Metric metric : Metric.values()) {
            Map<String, List<Point>> series = resources.series(metric);
            List<Line> lines = new ArrayList<>();
            series.forEach((node, points) ->
                    lines.add(new Line(node, line(resources, node), thin(points, MAX_POINTS / series.size()))));
            json.put(metric.name(), new Plot(metric.inBytes(), lines));
        }
        return json;
    }

    private static String title(Metric metric) {
        return switch (metric) {
            case MEMORY -> "Resident memory";
            case OPEN_FILES -> "Open files and sockets";
            case DATA -> "Size of the data directory";
            case LIVE_HEAP -> "Live heap of the harness";
        };
    }

    /** Returns one of the six line colors in {@code page.css}. A node has the same color in all charts. */
    private static int line(Resources resources, String node) {
        List<String> nodes = resources.samples().stream()
                .map(Resources.Sample::node)
                .filter(name -> !name.equals(Resources.HARNESS))
                .distinct()
                .toList();
        return Math.max(0, nodes.indexOf(node)) % 6;
    }

    /** Keeps the highest point of each group of consecutive points. */
    private static List<long[]> thin(List<Point> points, int limit) {
        int group = points.size() / Math.max(1, limit) + 1;
        List<long[]> kept = new ArrayList<>();
        for (int i = 0; i < points.size(); i += group) {
            Point peak = peak(points.subList(i, Math.min(points.size(), i + group)));
            kept.add(new long[] {peak.time() / 1_000_000, peak.value()});
        }
        return kept;
    }

    private static Point peak(List<Point> points) {
        return points.stream().max(Comparator.comparingLong(Point::value)).orElseThrow();
    }

    public record Plot(boolean bytes, List<Line> lines) {}

    record Line(String node, int line, List<long[]> points) {}
}
