package io.schism.results.report;

import io.schism.results.metrics.RecordedCall;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Samples the points of the latency chart. If there are too many, each time bucket keeps its slowest call, its fastest
 * call and two others, so the chart still shows the exact extremes.
 */
final class LatencyPoints {
    /** The maximum number of points per outcome. */
    static final int MAX_POINTS = 4000;

    private static final int POINTS_PER_BUCKET = 4;

    private LatencyPoints() {}

    /**
     * Returns the sampled calls as a flat array with four numbers per call: completion time and latency in
     * microseconds, index of the operation name in {@code functions}, and process.
     */
    static long[] of(List<RecordedCall> calls, List<String> functions) {
        List<RecordedCall> kept = sample(calls);
        long[] points = new long[kept.size() * 4];
        for (int i = 0; i < kept.size(); i++) {
            RecordedCall call = kept.get(i);
            points[4 * i] = ChartData.completed(call) / 1000;
            points[4 * i + 1] = call.latency() / 1000;
            points[4 * i + 2] = functions.indexOf(call.invocation().f());
            points[4 * i + 3] = call.invocation().process();
        }
        return points;
    }

    private static List<RecordedCall> sample(List<RecordedCall> calls) {
        if (calls.size() <= MAX_POINTS) {
            return calls;
        }
        List<RecordedCall> ordered = new ArrayList<>(calls);
        ordered.sort(Comparator.comparingLong(ChartData::completed));
        List<RecordedCall> kept = new ArrayList<>(MAX_POINTS);
        int buckets = MAX_POINTS / POINTS_PER_BUCKET;
        for (int i = 0; i < buckets; i++) {
            int from = (int) ((long) ordered.size() * i / buckets);
            int to = (int) ((long) ordered.size() * (i + 1) / buckets);
            sampleBucket(ordered, from, to, kept);
        }
        return kept;
    }

    private static void sampleBucket(List<RecordedCall> ordered, int from, int to, List<RecordedCall> kept) {
        int slowest = from;
        int fastest = from;
        for (int i = from; i < to; i++) {
            slowest = ordered.get(i).latency() > ordered.get(slowest).latency() ? i : slowest;
            fastest = ordered.get(i).latency() < ordered.get(fastest).latency() ? i : fastest;
        }
        Set<Integer> indices = new TreeSet<>(List.of(from, (from + to) / 2, slowest, fastest).stream()
                .distinct()
                .toList());
        indices.forEach(index -> kept.add(ordered.get(index)));
    }
}
