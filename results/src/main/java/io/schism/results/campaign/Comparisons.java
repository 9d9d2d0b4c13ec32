package io.schism.results.campaign;

import io.schism.checkers.Formats;
import io.schism.results.campaign.EarlierCampaigns.Campaign;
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
    private static final int MAX_CAMPAIGNS = 20;
    private static final int MIN_CAMPAIGNS = 3;
    private static final int MIN_RUNS = 3;
    private static final double SIGNIFICANCE_LEVEL = 0.05;
    private static final double MIN_RELATIVE_CHANGE = 0.1;

    private final String day;
    private final List<CampaignRun> current;
    private final List<Campaign> before;

    /** A metric that is compared across campaigns. */
    enum Metric {
        RATE(CampaignRun.RATE, "throughput", "ok_per_second", 1),
        P99(CampaignRun.P99, "p99 latency", "p99_seconds", 0.001),
        OUTAGE(CampaignRun.OUTAGE, "longest unavailability", "longest_outage_seconds", 0.001);

        private final String key;
        private final String label;
        private final String exportName;
        private final double factor;

        /**
         * Defines a metric.
         *
         * @param key its key in {@link CampaignRun#metrics()}
         * @param exportName its Prometheus name, including the unit
         * @param factor the factor that converts a value to that unit
         */
        Metric(String key, String label, String exportName, double factor) {
            this.key = key;
            this.label = label;
            this.exportName = exportName;
            this.factor = factor;
        }

        String format(double value) {
            return this == RATE ? Formats.rate(value) : Formats.millis(value);
        }

        double[] of(List<CampaignRun> runs) {
            return runs.stream()
                    .mapToDouble(run -> run.metrics().getOrDefault(key, Double.NaN))
                    .filter(metric -> !Double.isNaN(metric))
                    .toArray();
        }
    }

    /** The current and earlier medians of one metric for one workload and target. */
    private record Comparison(String subject, Metric metric, double now, double[] before) {
        boolean changed(int comparisons) {
            double from = median(before);
            return Math.abs(now - from) >= MIN_RELATIVE_CHANGE * Math.max(from, now)
                    && pValue(now, before) * comparisons < SIGNIFICANCE_LEVEL;
        }

        String describe() {
            double from = median(before);
            return subject + ": " + metric.label + (now > from ? " rose from " : " fell from ") + metric.format(from)
                    + " to " + metric.format(now) + "; in " + before.length + " earlier campaigns it ranged from "
                    + metric.format(Arrays.stream(before).min().orElseThrow()) + " to "
                    + metric.format(Arrays.stream(before).max().orElseThrow());
        }
    }

    Comparisons(String day, List<CampaignRun> current, EarlierCampaigns earlier) {
        this.day = day;
        this.current = List.copyOf(current);
        List<Campaign> campaigns = earlier.campaigns();
        this.before = campaigns.subList(Math.max(0, campaigns.size() - MAX_CAMPAIGNS), campaigns.size());
    }

    /** Describes each metric that differs significantly from earlier campaigns. */
    List<String> changes() {
        List<Map<String, List<CampaignRun>>> campaigns =
                before.stream().map(campaign -> grouped(campaign.runs())).toList();
        List<Comparison> comparisons = new ArrayList<>();
        grouped(current).forEach((subject, runs) -> {
            for (Metric metric : Metric.values()) {
                double[] earlier = campaigns.stream()
                        .map(campaign -> metric.of(campaign.getOrDefault(subject, List.of())))
                        .filter(values -> values.length >= MIN_RUNS)
                        .mapToDouble(Comparisons::median)
                        .toArray();
                double[] now = metric.of(runs);
                if (earlier.length >= MIN_CAMPAIGNS && now.length >= MIN_RUNS) {
                    comparisons.add(new Comparison(subject, metric, median(now), earlier));
                }
            }
        });
        return comparisons.stream()
                .filter(comparison -> comparison.changed(comparisons.size()))
                .map(Comparison::describe)
                .toList();
    }

    /** The median of one metric for one target and workload in the current campaign, for export to Prometheus. */
    record Median(String target, String workload, String metric, double value) {}

    /** Returns the median of each metric per target and workload in the current campaign. */
    List<Median> medians() {
        List<Median> medians = new ArrayList<>();
        for (List<CampaignRun> group : grouped(current).values()) {
            for (Metric metric : Metric.values()) {
                double[] values = metric.of(group);
                if (values.length > 0) {
                    CampaignRun any = group.get(0);
                    medians.add(new Median(
                            any.target(), any.workload(), metric.exportName, metric.factor * median(values)));
                }
            }
        }
        return medians;
    }

    /** Returns {@code trend.jsonl}: one line of medians per campaign, target and workload, oldest first. */
    String lines() {
        StringBuilder lines = new StringBuilder();
        before.forEach(campaign -> lines(campaign.day(), campaign.runs(), lines));
        lines(day, current, lines);
        return lines.toString();
    }

    private static void lines(String day, List<CampaignRun> runs, StringBuilder lines) {
        grouped(runs).values().forEach(group -> {
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("campaign", day);
            line.put("target", group.get(0).target());
            line.put("workload", group.get(0).workload());
            line.put("runs", group.size());
            line.put("failures", group.stream().filter(CampaignRun::hasFailure).count());
            for (Metric metric : Metric.values()) {
                double[] values = metric.of(group);
                if (values.length > 0) {
                    line.put(metric.key, median(values));
                }
            }
            lines.append(Json.line(line)).append('\n');
        });
    }

    static Map<String, List<CampaignRun>> grouped(List<CampaignRun> runs) {
        return runs.stream()
                .filter(run -> !run.canary())
                .collect(Collectors.groupingBy(
                        run -> run.workload() + " on " + run.target(), TreeMap::new, Collectors.toList()));
    }

    static double median(double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    /**
     * Returns the two-sided p-value of the hypothesis that {@code value} comes from the same distribution as
     * {@code others}, which must have at least two elements.
     */
    static double pValue(double value, double[] others) {
        double[] logs = Arrays.stream(others).map(Math::log1p).toArray();
        double mean = Arrays.stream(logs).average().orElseThrow();
        double squares =
                Arrays.stream(logs).map(log -> (log - mean) * (log - mean)).sum();
        int degreesOfFreedom = logs.length - 1;
        double deviation = Math.sqrt(squares / degreesOfFreedom * (1 + 1.0 / logs.length));
        double distance = Math.abs(Math.log1p(value) - mean);
        return distance == 0 ? 1 : 2 * TDistribution.of(degreesOfFreedom).survivalProbability(distance / deviation);
    }
}
