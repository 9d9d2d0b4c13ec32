package io.schism.results.report;

import io.schism.checkers.Formats;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationKind;
import io.schism.results.FaultWindow;
import io.schism.results.RunInfo;
import io.schism.results.metrics.RecordedCall;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The data for {@code charts.js}. Its size is bounded, because points are sampled and calls are counted per time slice.
 */
final class ChartData {
    private static final int MAX_INTERVALS = 120;
    private static final int MIN_INTERVALS = 20;
    private static final int CALLS_PER_INTERVAL = 10;
    /**
     * The number of time slices in each interval over which latency percentiles are computed. Calls are counted per
     * slice, which gives more detail when the reader zooms in.
     */
    private static final int SLICES = 10;

    private static final long[] NICE_MILLIS = {10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000, 30_000, 60_000};

    private final List<RecordedCall> calls;
    private final RunInfo info;
    private final long end;
    private final long interval;
    private final long slice;

    ChartData(List<RecordedCall> calls, RunInfo info) {
        this.info = info;
        this.calls = calls.stream()
                .filter(call -> call.latency() >= 0 && call.kind() != OperationKind.BOOKKEEPING)
                .toList();
        this.end = this.calls.stream().mapToLong(ChartData::completed).max().orElse(0);
        this.interval = interval(end, this.calls.size());
        this.slice = interval / SLICES;
    }

    boolean empty() {
        return calls.isEmpty();
    }

    /** Returns the length of the interval over which percentiles are computed, in nanoseconds. */
    long interval() {
        return interval;
    }

    Map<String, @Nullable Object> json(List<FaultWindow> faults) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        object.put("end", end);
        object.put("interval", interval);
        object.put("slice", slice);
        object.put("functions", functions());
        Map<String, Object> latency = new LinkedHashMap<>();
        Map<String, Object> rate = new LinkedHashMap<>();
        List<String> functions = functions();
        for (RecordedCall.Ending ending : RecordedCall.Ending.values()) {
            List<RecordedCall> subset = withOutcome(calls, ending);
            latency.put(ending.id(), LatencyPoints.of(subset, functions));
            rate.put(ending.id(), counts(subset));
        }
        object.put("latency", latency);
        object.put("quantiles", quantiles());
        object.put("rate", rate);
        object.put("nodes", nodes());
        object.put(
                "faults",
                faults.stream()
                        .filter(fault -> fault.begun() != null)
                        .map(ChartData::fault)
                        .toList());
        return object;
    }

    /** Returns a note that the points are sampled, or an empty string if all are drawn. */
    String sampled() {
        long drawn = 0;
        for (RecordedCall.Ending ending : RecordedCall.Ending.values()) {
            drawn += Math.min(
                    LatencyPoints.MAX_POINTS, withOutcome(calls, ending).size());
        }
        return drawn == calls.size()
                ? ""
                : "About " + Formats.count(drawn) + " of " + Formats.count(calls.size())
                        + " operations are drawn: the slowest, the fastest and two others per time slice."
                        + " Percentiles and throughput include all operations.";
    }

    private static List<RecordedCall> withOutcome(List<RecordedCall> calls, RecordedCall.Ending ending) {
        return calls.stream().filter(call -> call.ending() == ending).toList();
    }

    static long completed(RecordedCall call) {
        Operation completion = call.completion();
        return completion == null ? -1 : completion.time();
    }

    private List<String> functions() {
        return calls.stream().map(call -> call.invocation().f()).distinct().toList();
    }

    private int[] counts(List<RecordedCall> subset) {
        int[] counts = new int[(int) (end / slice) + 1];
        subset.forEach(call -> counts[(int) (completed(call) / slice)]++);
        return counts;
    }

    /**
     * Returns, for each interval with a successful call, the interval's index and its p50, p95 and p99 latency in
     * microseconds.
     */
    private List<long[]> quantiles() {
        List<List<Long>> latencies = new ArrayList<>();
        for (int i = 0; i <= end / interval; i++) {
            latencies.add(new ArrayList<>());
        }
        for (RecordedCall call : calls) {
            if (call.outcome() == Operation.Type.OK) {
                latencies.get((int) (completed(call) / interval)).add(call.latency() / 1000);
            }
        }
        List<long[]> quantiles = new ArrayList<>();
        for (int i = 0; i < latencies.size(); i++) {
            long[] sorted = latencies.get(i).stream()
                    .mapToLong(Long::longValue)
                    .sorted()
                    .toArray();
            if (sorted.length > 0) {
                quantiles.add(new long[] {i, at(sorted, 0.5), at(sorted, 0.95), at(sorted, 0.99)});
            }
        }
        return quantiles;
    }

    private static long at(long[] sorted, double quantile) {
        return sorted[Math.min(sorted.length - 1, (int) Math.ceil(quantile * sorted.length) - 1)];
    }

    /** Counts, per node and time slice, the completed calls that the node served and those that it did not. */
    private List<Map<String, Object>> nodes() {
        List<Map<String, Object>> nodes = new ArrayList<>();
        for (String node : !info.hasPinnedClients() ? List.<String>of() : info.nodes()) {
            List<RecordedCall> nodeCalls = calls.stream()
                    .filter(call -> info.nodeOf(call.invocation().process()).equals(node))
                    .toList();
            int[] all = counts(nodeCalls);
            int[] served =
                    counts(nodeCalls.stream().filter(RecordedCall::served).toList());
            int[] other = new int[all.length];
            Arrays.setAll(other, i -> all[i] - served[i]);
            nodes.add(Map.of("name", node, "served", served, "notServed", other));
        }
        return nodes;
    }

    private static Map<String, @Nullable Object> fault(FaultWindow window) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        object.put("family", window.fault());
        object.put("name", window.name());
        object.put("start", window.begun());
        Long healed = window.healed();
        object.put("stop", healed == null ? -1 : healed);
        object.put("verified", window.verified());
        object.put("evidence", window.evidence());
        return object;
    }

    /** Chooses an interval that holds several calls, because percentiles and rates of very few calls are noise. */
    private static long interval(long end, int calls) {
        int intervals = Math.max(MIN_INTERVALS, Math.min(MAX_INTERVALS, calls / CALLS_PER_INTERVAL));
        for (long millis : NICE_MILLIS) {
            if (end / (millis * 1_000_000) <= intervals) {
                return millis * 1_000_000;
            }
        }
        return end / intervals + 1;
    }
}
