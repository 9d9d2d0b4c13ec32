package io.schism.results.night;

import io.schism.checkers.Amounts;
import io.schism.results.night.EarlierNights.Night;
import io.schism.results.store.Json;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.commons.statistics.distribution.TDistribution;

/**
 * Compares a campaign's metrics with earlier campaigns, per workload and target. Campaigns vary with the machine and
 * its load, so a change is reported only if the current median lies outside the Student's t prediction interval of the
 * earlier medians. The test uses logarithms, because these metrics vary multiplicatively. Immutable.
 */
final class Comparisons {
    private static final int NIGHTS = 20;
    private static final int FEWEST_NIGHTS = 3;
    private static final int FEWEST_RUNS = 3;
    private static final double CHANCE = 0.05;
    private static final double MATTERS = 0.1;

    private final String day;
    private final List<NightRun> tonight;
    private final List<Night> before;

    /** A metric that is compared across campaigns. */
    enum Figure {
        RATE(NightRun.RATE, "throughput", "ok_per_second", 1),
        P99(NightRun.P99, "p99 latency", "p99_seconds", 0.001),
        OUTAGE(NightRun.OUTAGE, "longest unavailability", "longest_outage_seconds", 0.001);

        private final String key;
        private final String words;
        private final String metric;
        private final double factor;

        /**
         * Defines a metric.
         *
         * @param key its key in {@link NightRun#figures()}
         * @param metric its Prometheus name, including the unit
         * @param factor the factor that converts a value to that unit
         */
        Figure(String key, String words, String metric, double factor) {
            this.key = key;
            this.words = words;
            this.metric = metric;
            this.factor = factor;
        }

        private String shown(double value) {
            return this == RATE ? Amounts.rate(value) : Amounts.millis(value);
        }

        private double[] of(List<NightRun> runs) {
            return runs.stream()
                    .mapToDouble(run -> run.figures().getOrDefault(key, Double.NaN))
                    .filter(figure -> !Double.isNaN(figure))
                    .toArray();
        }
    }

    /** The current and earlier medians of one metric for one workload and target. */
    private record Comparison(String what, Figure figure, double now, double[] before) {
        boolean changed(int comparisons) {
            double from = median(before);
            return Math.abs(now - from) >= MATTERS * Math.max(from, now) && chance(now, before) * comparisons < CHANCE;
        }

        String sentence() {
            double from = median(before);
            return what + ": " + figure.words + (now > from ? " rose from " : " fell from ") + figure.shown(from)
                    + " to " + figure.shown(now) + "; in " + before.length + " earlier campaigns it ranged from "
                    + figure.shown(Arrays.stream(before).min().orElseThrow()) + " to "
                    + figure.shown(Arrays.stream(before).max().orElseThrow());
        }
    }

    Comparisons(String day, List<NightRun> tonight, EarlierNights earlier) {
        this.day = day;
        this.tonight = List.copyOf(tonight);
        List<Night> nights = earlier.nights();
        this.before = nights.subList(Math.max(0, nights.size() - NIGHTS), nights.size());
    }

    /** Describes each significant change. */
    List<String> changes() {
        List<Map<String, List<NightRun>>> nights =
                before.stream().map(night -> grouped(night.runs())).toList();
        List<Comparison> comparisons = new ArrayList<>();
        grouped(tonight).forEach((what, runs) -> {
            for (Figure figure : Figure.values()) {
                double[] earlier = nights.stream()
                        .map(night -> figure.of(night.getOrDefault(what, List.of())))
                        .filter(values -> values.length >= FEWEST_RUNS)
                        .mapToDouble(Comparisons::median)
                        .toArray();
                double[] now = figure.of(runs);
                if (earlier.length >= FEWEST_NIGHTS && now.length >= FEWEST_RUNS) {
                    comparisons.add(new Comparison(what, figure, median(now), earlier));
                }
            }
        });
        return comparisons.stream()
                .filter(comparison -> comparison.changed(comparisons.size()))
                .map(Comparison::sentence)
                .toList();
    }

    /** A median of the current campaign, for export to Prometheus. */
    record Median(String place, String workload, String figure, double value) {}

    /** Returns the medians of the current campaign. */
    List<Median> medians() {
        List<Median> medians = new ArrayList<>();
        for (List<NightRun> same : grouped(tonight).values()) {
            for (Figure figure : Figure.values()) {
                double[] values = figure.of(same);
                if (values.length > 0) {
                    NightRun any = same.get(0);
                    medians.add(new Median(any.place(), any.workload(), figure.metric, figure.factor * median(values)));
                }
            }
        }
        return medians;
    }

    /** Returns {@code trend.jsonl}: one line of medians per campaign, target and workload, oldest first. */
    String lines() {
        StringBuilder lines = new StringBuilder();
        before.forEach(night -> lines(night.day(), night.runs(), lines));
        lines(day, tonight, lines);
        return lines.toString();
    }

    private static void lines(String day, List<NightRun> runs, StringBuilder lines) {
        grouped(runs).values().forEach(same -> {
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("night", day);
            line.put("place", same.get(0).place());
            line.put("workload", same.get(0).workload());
            line.put("runs", same.size());
            line.put("broke", same.stream().filter(NightRun::broke).count());
            for (Figure figure : Figure.values()) {
                double[] values = figure.of(same);
                if (values.length > 0) {
                    line.put(figure.key, median(values));
                }
            }
            lines.append(Json.line(line)).append('\n');
        });
    }

    private static Map<String, List<NightRun>> grouped(List<NightRun> runs) {
        return runs.stream()
                .filter(run -> !run.canary())
                .collect(Collectors.groupingBy(
                        run -> run.workload() + " on " + run.place(), TreeMap::new, Collectors.toList()));
    }

    static double median(double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    /**
     * Returns the two-sided p-value that the value comes from the same distribution as the others. Needs at least two
     * others.
     */
    static double chance(double value, double[] others) {
        double[] logs = Arrays.stream(others).map(Math::log1p).toArray();
        double mean = Arrays.stream(logs).average().orElseThrow();
        double squares =
                Arrays.stream(logs).map(log -> (log - mean) * (log - mean)).sum();
        int freedom = logs.length - 1;
        double deviation = Math.sqrt(squares / freedom * (1 + 1.0 / logs.length));
        double distance = Math.abs(Math.log1p(value) - mean);
        return distance == 0 ? 1 : 2 * TDistribution.of(freedom).survivalProbability(distance / deviation);
    }
}
