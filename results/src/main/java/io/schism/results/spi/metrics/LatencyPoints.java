package io.schism.results.spi.metrics;

import io.schism.results.spi.metrics.TimeSeries.Point;
import java.util.ArrayList;
import java.util.List;

/**
 * Samples the points of the latency chart as calls complete. Consecutive calls form buckets of equal size. Each bucket
 * keeps its slowest call, its fastest call and two others, so the chart still shows the exact extremes. Not
 * thread-safe.
 */
final class LatencyPoints {
    static final int MAX_POINTS = 4000;

    private static final int POINTS_PER_BUCKET = 4;

    private List<List<Point>> buckets = new ArrayList<>();
    private long callsPerBucket = POINTS_PER_BUCKET;
    private long calls;

    void add(Point point) {
        if (calls == callsPerBucket * (MAX_POINTS / POINTS_PER_BUCKET)) {
            mergePairs();
        }
        if (calls++ % callsPerBucket == 0) {
            buckets.add(new ArrayList<>(POINTS_PER_BUCKET + 1));
        }
        add(buckets.getLast(), point);
    }

    /** Returns the sampled calls, in the order in which they were added. */
    List<Point> points() {
        return buckets.stream().flatMap(List::stream).toList();
    }

    private void mergePairs() {
        List<List<Point>> merged = new ArrayList<>();
        for (int i = 0; i < buckets.size(); i += 2) {
            List<Point> bucket = buckets.get(i);
            buckets.get(i + 1).forEach(point -> add(bucket, point));
            merged.add(bucket);
        }
        buckets = merged;
        callsPerBucket *= 2;
    }

    private static void add(List<Point> bucket, Point point) {
        bucket.add(point);
        if (bucket.size() > POINTS_PER_BUCKET) {
            int slowest = 0;
            int fastest = 0;
            for (int i = 1; i < bucket.size(); i++) {
                long latency = bucket.get(i).latency();
                slowest = latency > bucket.get(slowest).latency() ? i : slowest;
                fastest = latency < bucket.get(fastest).latency() ? i : fastest;
            }
            int dropped = bucket.size() - 1;
            while (dropped == slowest || dropped == fastest) {
                dropped--;
            }
            bucket.remove(dropped);
        }
    }
}
