package io.schism.nightly.internal.store;

import io.schism.checkers.CheckResult;
import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.checkers.spi.stats.StatisticsMetrics;
import io.schism.nemesis.spi.Coverage;
import io.schism.results.spi.CoverageSummary;
import io.schism.results.spi.comparison.SearchTally;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.RunScope;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeItem.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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

    /** The prefixes of the metrics that count the checked cases of an item of the scope. Its id follows them. */
    private static final Map<Kind, String> CHECKED = new EnumMap<>(Map.of(
            Kind.CHECK,
            "check.",
            Kind.GUARANTEE,
            "checked.",
            Kind.CONDITION,
            COVERAGE,
            Kind.RULE,
            "rule.",
            Kind.LIMIT,
            "limit."));

    /** The prefix of the metrics that count the excused cases of a guarantee. The guarantee's id follows it. */
    private static final String EXCUSED = "excused.";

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
            for (ScopeItem item : RunScope.of(result).items()) {
                if (CHECKED.containsKey(item.kind()) && item.kind() != Kind.CONDITION) {
                    metrics.put(CHECKED.get(item.kind()) + item.id(), (double) item.checked());
                }
                if (item.kind() == Kind.GUARANTEE && item.excused() > 0) {
                    metrics.put(EXCUSED + item.id(), (double) item.excused());
                }
            }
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

    /** Returns the gaps in a run's scope that have a reason, of the kinds that its metrics count. */
    public static List<RunExecution.Gap> gaps(CheckResult result) {
        record Reason(Kind kind, Omission why) {}
        Map<Reason, List<String>> ids = new LinkedHashMap<>();
        RunScope.of(result).gaps().stream()
                .filter(item -> CHECKED.containsKey(item.kind()))
                .forEach(item -> item.omission()
                        .ifPresent(why -> ids.computeIfAbsent(new Reason(item.kind(), why), key -> new ArrayList<>())
                                .add(item.id())));
        return ids.entrySet().stream()
                .map(gap -> new RunExecution.Gap(
                        gap.getKey().kind,
                        gap.getValue(),
                        gap.getKey().why.cause(),
                        gap.getKey().why.detail()))
                .toList();
    }

    /** Restores the scope that {@link #of} and {@link #gaps} have extracted. What a run needed was its own concern. */
    static Scope scope(Map<String, Double> metrics, List<RunExecution.Gap> gaps) {
        List<ScopeItem> items = new ArrayList<>();
        for (Coverage condition : Coverage.values()) { // the most significant first
            Optional.ofNullable(metrics.get(COVERAGE + condition.id()))
                    .ifPresent(
                            count -> items.add(ScopeItem.checked(Kind.CONDITION, condition.id(), count.longValue())));
        }
        new TreeMap<>(metrics)
                .forEach((metric, count) -> CHECKED.forEach((kind, prefix) -> {
                    if (kind != Kind.CONDITION && metric.startsWith(prefix)) {
                        String id = metric.substring(prefix.length());
                        long excused = kind == Kind.GUARANTEE
                                ? metrics.getOrDefault(EXCUSED + id, 0.0).longValue()
                                : 0;
                        items.add(ScopeItem.checked(kind, id, count.longValue()).excusing(excused));
                    }
                }));
        gaps.forEach(gap ->
                gap.ids().forEach(id -> items.add(ScopeItem.leftOut(gap.kind(), id, gap.leftOut(), gap.reason()))));
        return new Scope(items);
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
