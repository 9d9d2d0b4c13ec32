package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.spi.metrics.TimeSeries;
import io.schism.results.spi.metrics.TimeSeries.NodeCounts;
import io.schism.results.spi.metrics.TimeSeries.Point;
import io.schism.results.spi.run.RecordedCall.Ending;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The data for {@code charts.js}. Its size is bounded, because {@link TimeSeries} is. */
final class ChartData {
    /** The number of bars into which the faults of one family that are not listed are merged at most. */
    private static final int MAX_BARS = 300;

    private final TimeSeries series;

    ChartData(TimeSeries series) {
        this.series = series;
    }

    public boolean empty() {
        return series.calls() == 0;
    }

    /** Returns the length of the interval over which percentiles are computed, in nanoseconds. */
    public long interval() {
        return series.interval();
    }

    /**
     * Returns the data.
     *
     * @param listed the faults to draw individually
     * @param others the faults to draw merged with their neighbors
     */
    Charts json(List<FaultPeriod> listed, List<FaultPeriod> others) {
        List<String> functions = new ArrayList<>();
        Map<String, long[]> latency = new LinkedHashMap<>();
        Map<String, List<Integer>> rate = new LinkedHashMap<>();
        for (Ending ending : Ending.values()) {
            latency.put(ending.id(), flatten(series.points().getOrDefault(ending, List.of()), functions));
            rate.put(ending.id(), series.counts().get(ending));
        }
        return new Charts(
                series.end(),
                series.interval(),
                series.slice(),
                functions,
                latency,
                series.percentiles().stream()
                        .map(row -> new long[] {row.interval(), row.p50() / 1000, row.p95() / 1000, row.p99() / 1000})
                        .toList(),
                rate,
                series.nodes().stream().map(ChartData::node).toList(),
                listed.stream()
                        .filter(fault -> fault.begun() != null)
                        .map(ChartData::fault)
                        .toList(),
                merged(others));
    }

    /** Returns a note that the points are sampled, or an empty string if all are drawn. */
    public String sampled() {
        long drawn = series.points().values().stream().mapToLong(List::size).sum();
        return drawn == series.calls()
                ? ""
                : "About " + Formats.count(drawn) + " of " + Formats.count(series.calls())
                        + " operations are drawn: the slowest, the fastest and two others per time slice."
                        + " Percentiles and throughput include all operations.";
    }

    /**
     * Returns four numbers per point: completion time and latency in microseconds, index of the operation name in
     * {@code functions}, and process. Adds missing names to {@code functions}.
     */
    private static long[] flatten(List<Point> points, List<String> functions) {
        long[] flat = new long[points.size() * 4];
        for (int i = 0; i < points.size(); i++) {
            Point point = points.get(i);
            if (!functions.contains(point.f())) {
                functions.add(point.f());
            }
            flat[4 * i] = point.time() / 1000;
            flat[4 * i + 1] = point.latency() / 1000;
            flat[4 * i + 2] = functions.indexOf(point.f());
            flat[4 * i + 3] = point.process();
        }
        return flat;
    }

    private static NodeLoad node(NodeCounts node) {
        List<Integer> notServed = IntStream.range(0, node.served().size())
                .mapToObj(i -> node.unavailable().get(i) + node.indeterminate().get(i))
                .toList();
        return new NodeLoad(node.name(), node.served(), notServed);
    }

    private static FaultBar fault(FaultPeriod window) {
        return new FaultBar(
                window.family(),
                window.name(),
                window.start(),
                window.timing().injectionMillis(),
                window.endOr(-1),
                window.verified() || window.stallsHarness(),
                window.stallsHarness()
                        ? "clients and proxies did not run"
                        : window.effect().evidence());
    }

    /** Returns, by family, the start, stop and number of the faults that began in each part of the run. */
    private Map<String, Collection<long[]>> merged(List<FaultPeriod> faults) {
        Map<String, Map<Long, long[]>> bars = new LinkedHashMap<>();
        for (FaultPeriod fault : faults) {
            Long start = fault.begun();
            if (start != null) {
                long stop = Objects.requireNonNullElse(fault.healed(), series.end());
                bars.computeIfAbsent(fault.family(), family -> new TreeMap<>())
                        .merge(start / (series.end() / MAX_BARS + 1), new long[] {start, stop, 1}, (a, b) ->
                                new long[] {Math.min(a[0], b[0]), Math.max(a[1], b[1]), a[2] + b[2]});
            }
        }
        Map<String, Collection<long[]>> merged = new LinkedHashMap<>();
        bars.forEach((family, parts) -> merged.put(family, parts.values()));
        return merged;
    }

    record NodeLoad(String name, List<Integer> served, List<Integer> notServed) {}

    public record Charts(
            long end,
            long interval,
            long slice,
            List<String> functions,
            Map<String, long[]> latency,
            List<long[]> quantiles,
            Map<String, List<Integer>> rate,
            List<NodeLoad> nodes,
            List<FaultBar> faults,
            Map<String, Collection<long[]>> otherFaults) {}

    record FaultBar(
            String family,
            String name,
            long start,
            @Nullable Double injectionMs,
            long stop,
            boolean verified,
            String evidence) {}
}
