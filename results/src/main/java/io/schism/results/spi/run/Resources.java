package io.schism.results.spi.run;

import io.schism.base.spi.text.Formats;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The resource usage of the nodes and of the harness over time, as stored in {@code resources.jsonl}. Immutable.
 *
 * @param samples the samples in chronological order
 */
public record Resources(List<Sample> samples) {
    /** The usage of a run in which nothing was measured. */
    public static final Resources NONE = new Resources(List.of());

    /** The {@linkplain Sample#node() name} under which the harness records its own usage. */
    public static final String HARNESS = "harness";

    /** The shortest time in which growth is reported. Every system grows while it warms up. */
    private static final long MIN_TREND_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final int PERIODS = 6;
    private static final double MIN_GROWTH = 1.2;

    public Resources {
        samples = List.copyOf(samples);
    }

    /**
     * One measurement. A value is null if it could not be measured, for example because the node was down.
     *
     * @param time nanoseconds since the start of the run
     * @param memoryBytes the resident set size of the node's process
     * @param openFiles the number of its open file descriptors, including sockets
     * @param dataBytes the total size of the files in its data directory
     * @param liveHeapBytes the harness's heap after a full collection
     */
    public record Sample(
            long time,
            String node,
            @Nullable Long memoryBytes,
            @Nullable Long openFiles,
            @Nullable Long dataBytes,
            @Nullable Long liveHeapBytes) {}

    /** A measured value at a time in nanoseconds. */
    public record Point(long time, long value) {}

    /** The quantities that are measured. */
    public enum Metric {
        MEMORY("memory"),
        OPEN_FILES("open files"),
        DATA("data directory"),
        LIVE_HEAP("live heap");

        private final String label;

        Metric(String label) {
            this.label = label;
        }

        /** Returns the display name. */
        public String label() {
            return label;
        }

        /** Returns whether the unit is bytes. Otherwise the value is a count. */
        public boolean inBytes() {
            return this != OPEN_FILES;
        }

        /** Formats a value with its unit. */
        public String format(long value) {
            return inBytes() ? Formats.bytes(value) : Formats.count(value);
        }

        private @Nullable Long of(Sample sample) {
            return switch (this) {
                case MEMORY -> sample.memoryBytes();
                case OPEN_FILES -> sample.openFiles();
                case DATA -> sample.dataBytes();
                case LIVE_HEAP -> sample.liveHeapBytes();
            };
        }
    }

    /** Returns the values of a metric by node. Omits nodes without values. */
    public Map<String, List<Point>> series(Metric metric) {
        Map<String, List<Point>> series = new LinkedHashMap<>();
        for (Sample sample : samples) {
            Long value = metric.of(sample);
            if (value != null) {
                series.computeIfAbsent(sample.node(), node -> new ArrayList<>()).add(new Point(sample.time(), value));
            }
        }
        return series;
    }

    /**
     * Returns one note for each metric that grew steadily on any node. The run is split into six periods, and the first
     * is ignored as warm-up. Growth is steady if each median exceeds the one before by at least a tenth of the total
     * growth, and the last exceeds the first by 20%. A single step, a sawtooth and a plateau therefore do not count.
     */
    public List<String> describeGrowth() {
        List<String> notes = new ArrayList<>();
        for (Metric metric : Metric.values()) {
            List<String> nodes = new ArrayList<>();
            series(metric)
                    .forEach((node, points) -> growth(metric, points).ifPresent(text -> nodes.add(node + " " + text)));
            if (!nodes.isEmpty()) {
                notes.add("steady growth of " + metric.label() + ": " + String.join(", ", nodes));
            }
        }
        return notes;
    }

    private static Optional<String> growth(Metric metric, List<Point> points) {
        long start = points.get(0).time();
        long span = points.getLast().time() - start;
        if (span < MIN_TREND_NANOS) {
            return Optional.empty();
        }
        long period = span / PERIODS + 1;
        long[] medians = new long[PERIODS - 1];
        for (int i = 0; i < medians.length; i++) {
            int number = i + 1;
            long[] values = points.stream()
                    .filter(point -> (point.time() - start) / period == number)
                    .mapToLong(Point::value)
                    .sorted()
                    .toArray();
            if (values.length == 0) {
                return Optional.empty();
            }
            medians[i] = values[values.length / 2];
        }
        long first = medians[0];
        long last = medians[medians.length - 1];
        boolean steady = last > first * MIN_GROWTH;
        for (int i = 1; i < medians.length; i++) {
            steady &= 10 * (medians[i] - medians[i - 1]) >= last - first;
        }
        double hours = (double) period * (medians.length - 1) / TimeUnit.HOURS.toNanos(1);
        return steady
                ? Optional.of("from " + metric.format(first) + " to " + metric.format(last) + " ("
                        + metric.format(Math.round((last - first) / hours)) + " per hour)")
                : Optional.empty();
    }
}
