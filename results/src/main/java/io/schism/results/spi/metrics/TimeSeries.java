package io.schism.results.spi.metrics;

import io.schism.checkers.history.Operation;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RecordedCall.Ending;
import io.schism.results.spi.run.RunInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import shaded.schism.org.HdrHistogram.AbstractHistogram;
import shaded.schism.org.HdrHistogram.IntCountsHistogram;

/**
 * The completed reads and writes of a run over time. Its size does not depend on the length of the run: calls are
 * counted per time slice, and single calls are sampled. Times are in nanoseconds. Immutable.
 *
 * @param end the time of the last completion
 * @param interval the length of the intervals over which percentiles are computed
 * @param calls the number of calls
 * @param points a sample of the calls, by outcome
 * @param counts the number of calls in each {@linkplain #slice() slice}, by outcome
 * @param percentiles the latency percentiles of each interval that has a successful call
 * @param nodes the counts of each node; empty if calls cannot be attributed to nodes
 */
public record TimeSeries(
        long end,
        long interval,
        long calls,
        Map<Ending, List<Point>> points,
        Map<Ending, List<Integer>> counts,
        List<Percentiles> percentiles,
        List<NodeCounts> nodes) {
    /** The number of slices per interval. Slices give more detail when the reader zooms in. */
    private static final int SLICES = 10;

    private static final int MAX_INTERVALS = 120;
    private static final int MIN_INTERVALS = 20;
    private static final int CALLS_PER_INTERVAL = 10;
    private static final long[] NICE_MILLIS = {10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000, 30_000, 60_000};

    /** One call, at the time of its completion. */
    public record Point(long time, long latency, String f, int process) {}

    /** The latencies of the successful calls of the interval with the given zero-based number, to two digits. */
    public record Percentiles(int interval, long p50, long p95, long p99) {}

    /** The number of calls in each slice that a node served, refused, or left indeterminate. */
    public record NodeCounts(
            String name, List<Integer> served, List<Integer> unavailable, List<Integer> indeterminate) {}

    /** Returns the length of the slices in which calls are counted. */
    public long slice() {
        return interval / SLICES;
    }

    /** Chooses an interval that holds several calls, because percentiles and rates of very few calls are noise. */
    static long interval(long end, long calls) {
        long intervals = Math.max(MIN_INTERVALS, Math.min(MAX_INTERVALS, calls / CALLS_PER_INTERVAL));
        for (long millis : NICE_MILLIS) {
            if (end / (millis * 1_000_000) <= intervals) {
                return millis * 1_000_000;
            }
        }
        return (end / intervals / SLICES + 1) * SLICES;
    }

    /** Collects calls, and doubles the interval whenever the run outgrows it. Not thread-safe. */
    static final class Builder {
        private static final int CAPACITY = MAX_INTERVALS + 2;
        private static final int DIGITS = 2;

        private final RunInfo info;
        private final Map<Ending, LatencyPoints> points = new EnumMap<>(Ending.class);
        private final int[][] counts = new int[Ending.values().length][CAPACITY * SLICES];
        /** The served, unavailable and indeterminate calls of each node. */
        private final Map<String, int[][]> nodes = new LinkedHashMap<>();
        /** The latencies of each interval, in microseconds. */
        private final List<AbstractHistogram> latencies = new ArrayList<>();

        private long interval;
        private long end;
        private long calls;

        Builder(RunInfo info, long interval) {
            this.info = info;
            this.interval = interval;
            if (info.hasPinnedClients()) {
                info.nodes().forEach(node -> nodes.put(node, new int[3][CAPACITY * SLICES]));
            }
        }

        /** Adds a call that completed at the given time. */
        void add(RecordedCall call, long time) {
            while (time / interval >= CAPACITY) {
                doubleInterval();
            }
            Operation invocation = call.invocation();
            Ending ending = call.ending();
            int slice = (int) (time / (interval / SLICES));
            calls++;
            end = Math.max(end, time);
            counts[ending.ordinal()][slice]++;
            points.computeIfAbsent(ending, none -> new LatencyPoints())
                    .add(new Point(time, call.latency(), invocation.f(), invocation.process()));
            int[][] node = nodes.get(info.nodeOf(invocation.process()));
            if (node != null) {
                node[call.served() ? 0 : ending == Ending.INDETERMINATE ? 2 : 1][slice]++;
            }
            if (ending == Ending.OK) {
                while (latencies.size() <= slice / SLICES) {
                    latencies.add(new IntCountsHistogram(DIGITS));
                }
                latencies.get(slice / SLICES).recordValue(call.latency() / 1000);
            }
        }

        private void doubleInterval() {
            interval *= 2;
            Arrays.stream(counts).forEach(Builder::mergePairs);
            nodes.values().stream().flatMap(Arrays::stream).forEach(Builder::mergePairs);
            for (int i = 0; i + 1 < latencies.size(); i++) {
                latencies.get(i).add(latencies.remove(i + 1));
            }
        }

        private static void mergePairs(int[] slices) {
            for (int i = 0; i < slices.length; i++) {
                slices[i] = 2 * i < slices.length ? slices[2 * i] + slices[2 * i + 1] : 0;
            }
        }

        TimeSeries build() {
            Map<Ending, List<Point>> sampled = new EnumMap<>(Ending.class);
            Map<Ending, List<Integer>> counted = new EnumMap<>(Ending.class);
            for (Ending ending : Ending.values()) {
                sampled.put(
                        ending, points.getOrDefault(ending, new LatencyPoints()).points());
                counted.put(ending, used(counts[ending.ordinal()]));
            }
            List<Percentiles> percentiles = new ArrayList<>();
            for (int i = 0; i < latencies.size(); i++) {
                AbstractHistogram micros = latencies.get(i);
                if (micros.getTotalCount() > 0) {
                    percentiles.add(new Percentiles(
                            i,
                            micros.getValueAtPercentile(50) * 1000,
                            micros.getValueAtPercentile(95) * 1000,
                            micros.getValueAtPercentile(99) * 1000));
                }
            }
            List<NodeCounts> byNode = new ArrayList<>();
            nodes.forEach(
                    (name, node) -> byNode.add(new NodeCounts(name, used(node[0]), used(node[1]), used(node[2]))));
            return new TimeSeries(
                    end,
                    interval,
                    calls,
                    Map.copyOf(sampled),
                    Map.copyOf(counted),
                    List.copyOf(percentiles),
                    List.copyOf(byNode));
        }

        private List<Integer> used(int[] slices) {
            return Arrays.stream(slices, 0, (int) (end / (interval / SLICES)) + 1)
                    .boxed()
                    .toList();
        }
    }
}
