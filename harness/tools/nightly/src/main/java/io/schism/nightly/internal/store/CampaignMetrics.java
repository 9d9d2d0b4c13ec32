package io.schism.nightly.internal.store;

import io.schism.checkers.CheckResult;
import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.checkers.spi.stats.StatisticsMetrics;
import io.schism.nemesis.spi.Coverage;
import io.schism.results.spi.CoverageSummary;
import io.schism.results.spi.comparison.SearchTally;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Names, extracts and sums the numbers that a campaign keeps of each run. */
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

    /** The prefix of the metrics that count the episodes which an exploration passed over. A baseline id follows it. */
    private static final String ACCEPTED = "accepted.";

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
            SearchTally.in(result).ifPresent(search -> {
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
    public static long episodes(List<CampaignRun> runs) {
        return runs.stream()
                .mapToLong(run ->
                        run.execution().metrics().getOrDefault(EPISODES, 0.0).longValue())
                .sum();
    }

    /** Returns the ids of the accepted failures that a search has continued past. */
    public static List<String> accepted(CampaignRun run) {
        return run.execution().metrics().keySet().stream()
                .filter(metric -> metric.startsWith(ACCEPTED))
                .map(metric -> metric.substring(ACCEPTED.length()))
                .toList();
    }

    /** Returns the conditions that some of these runs could have observed, and that none has met. */
    public static List<Coverage> unmetConditions(List<CampaignRun> runs) {
        return Stream.of(Coverage.values())
                .filter(condition -> runs.stream()
                        .flatMap(run ->
                                Stream.ofNullable(run.execution().metrics().get(COVERAGE + condition.id())))
                        .max(Comparator.naturalOrder())
                        .filter(most -> most == 0)
                        .isPresent())
                .toList();
    }

    /** Returns the coverage condition that a metric counts, or empty if it is another kind of metric. */
    public static Optional<Coverage> coverage(String metric) {
        return metric.startsWith(COVERAGE) ? Coverage.fromKey(metric.substring(COVERAGE.length())) : Optional.empty();
    }

    private static void put(Map<String, Double> metrics, String name, @Nullable Double value) {
        if (value != null) {
            metrics.put(name, value);
        }
    }
}
