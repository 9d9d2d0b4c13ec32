package io.schism.nightly.internal.report;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Guarantee;
import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.checkers.spi.stats.StatisticsMetrics;
import io.schism.nemesis.spi.Coverage;
import io.schism.results.spi.CoverageSummary;
import io.schism.results.spi.Thoroughness;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Names, extracts and sums the {@linkplain CampaignRun#metrics numbers} that a campaign keeps of each run. */
public final class CampaignMetrics {
    /** The number of episodes of a search. */
    public static final String EPISODES = "episodes";

    /** The share that a search has played of the episodes that a change needs to pass. */
    private static final String SUFFICIENCY = "sufficiency";

    /** The number of successful operations. */
    public static final String OK = "ok";

    /** Successful operations per second. */
    static final String RATE = "okPerSecond";
    /** The median latency, in milliseconds. */
    public static final String P50 = "p50Ms";
    /** The p99 latency, in milliseconds. */
    public static final String P99 = "p99Ms";
    /** The longest unavailability of reads or writes while a majority of the nodes was up, in milliseconds. */
    public static final String OUTAGE = "outageMs";
    /**
     * The fraction of calls that no node served, among the calls that no fault affected. Absent if too few calls were
     * unaffected.
     */
    public static final String ERRORS = "errorsWithoutFault";
    /** The prefix of the metrics that count a {@link Coverage} condition. The condition's id follows it. */
    private static final String COVERAGE = "coverage.";

    /** The prefix of the metrics that count the checked cases of a guarantee. The guarantee's id follows it. */
    private static final String CHECKED = "checked.";

    /** The prefix of the metrics that count the episodes which an exploration passed over. A baseline id follows it. */
    private static final String ACCEPTED = "accepted.";

    /** The part of an exploration's result that a campaign needs. */
    private record SearchDetails(Map<String, Long> accepted, Optional<Double> sufficiency) {}

    private CampaignMetrics() {}

    /** Extracts the metrics to compare across campaigns from a run's result. */
    public static Map<String, Double> of(@Nullable CheckResult result) {
        Map<String, Double> metrics = new HashMap<>();
        StatisticsMetrics.in(result).ifPresent(counted -> {
            put(metrics, OK, (double) counted.all().ok());
            put(metrics, RATE, counted.okPerSecond());
            put(metrics, P50, counted.p50());
            put(metrics, P99, counted.p99());
        });
        AvailabilityMetrics measured = AvailabilityMetrics.in(result);
        put(metrics, OUTAGE, measured.longestGapWithMajorityMs());
        put(metrics, ERRORS, measured.errorsWithoutFault());

        CoverageSummary.counts(result)
                .forEach((item, times) ->
                        put(metrics, COVERAGE + item.id(), times == null ? null : (Double) times.doubleValue()));
        if (result != null) {
            result.allGuarantees().stream()
                    .filter(guarantee -> !guarantee.skippedThroughout())
                    .forEach(guarantee -> metrics.put(CHECKED + guarantee.id(), (double) guarantee.checked()));
            result.find("search")
                    .flatMap(search -> search.details(SearchDetails.class))
                    .ifPresent(search -> {
                        search.accepted().forEach((id, episodes) -> metrics.put(ACCEPTED + id, (double) episodes));
                        search.sufficiency().ifPresent(share -> metrics.put(SUFFICIENCY, share));
                    });
        }
        return metrics;
    }

    /**
     * Returns how far a search has gone toward the episodes that a change needs; at least 1 if it has had enough. Every
     * search opens with the same scenarios, so only the episodes after them count, and they add up over searches.
     */
    public static double sufficiency(CampaignRun search) {
        return search.execution().metrics().getOrDefault(SUFFICIENCY, 0.0);
    }

    /** Returns the episodes of all searches among some runs. */
    static long episodes(List<CampaignRun> runs) {
        return runs.stream()
                .mapToLong(run ->
                        run.execution().metrics().getOrDefault(EPISODES, 0.0).longValue())
                .sum();
    }

    /** Returns the ids of the accepted failures that a search has continued past. */
    static List<String> accepted(CampaignRun run) {
        return run.execution().metrics().keySet().stream()
                .filter(metric -> metric.startsWith(ACCEPTED))
                .map(metric -> metric.substring(ACCEPTED.length()))
                .toList();
    }

    /** Returns what none of some runs exercised. */
    public static Thoroughness thoroughness(List<CampaignRun> runs) {
        Map<Coverage, Double> totals = new EnumMap<>(Coverage.class);
        runs.forEach(run -> run.execution()
                .metrics()
                .forEach(
                        (metric, count) -> coverage(metric).ifPresent(item -> totals.merge(item, count, Double::sum))));
        return new Thoroughness(
                Guarantee.merge(runs.stream()
                        .flatMap(CampaignMetrics::guarantees)
                        .sorted(Comparator.comparing(Guarantee::id))
                        .toList()),
                totals.entrySet().stream()
                        .filter(total -> total.getValue() == 0)
                        .map(Map.Entry::getKey)
                        .toList(),
                0);
    }

    /** Returns the guarantees of a run with their checked cases. */
    private static Stream<Guarantee> guarantees(CampaignRun run) {
        return run.execution().metrics().entrySet().stream()
                .filter(metric -> metric.getKey().startsWith(CHECKED))
                .map(metric -> Guarantee.of(
                        metric.getKey().substring(CHECKED.length()),
                        metric.getValue().longValue()));
    }

    /** Returns the coverage condition that a metric counts, or empty if it is another kind of metric. */
    static Optional<Coverage> coverage(String metric) {
        return metric.startsWith(COVERAGE) ? Coverage.fromKey(metric.substring(COVERAGE.length())) : Optional.empty();
    }

    private static void put(Map<String, Double> metrics, String name, @Nullable Double value) {
        if (value != null) {
            metrics.put(name, value);
        }
    }
}
