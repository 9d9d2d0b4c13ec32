package io.schism.harness.tuning;

import io.schism.checkers.Formats;
import io.schism.harness.system.timeouts.TimeoutModel.MetricNames;
import io.schism.harness.tuning.MetricsFile.Series;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the Prometheus metrics of a cluster say about its disks, its network and its elections. Immutable.
 *
 * @param members the members, sorted by name; never empty
 */
public record ClusterMetrics(List<Member> members) {
    private static final String START_TIME = "process_start_time_seconds";
    /** A page has no timestamp, but the Go runtime collects garbage at least every two minutes. */
    private static final String LAST_GC_TIME = "go_memstats_last_gc_time_seconds";

    private static final double MAX_SECONDS_SINCE_GC = 130;

    /**
     * The metrics of one member.
     *
     * @param name its {@code instance} label, or else the name of its first file
     * @param span the time that the counters cover
     * @param logSyncs the fsyncs of the write-ahead log; never empty
     * @param commits the commits of the database, which delay requests but no heartbeats
     * @param leaderChanges the new leaders that it saw, except the first after its start; empty if not exported
     */
    public record Member(
            String name,
            Duration span,
            Histogram logSyncs,
            Histogram commits,
            Histogram roundTrips,
            OptionalLong leaderChanges) {}

    public ClusterMetrics {
        members = List.copyOf(members);
    }

    /**
     * Reads files, pipes or directories. One page of a member covers the time since it started. Several pages of one
     * member cover the time between the first and the last. A range query covers its range, across restarts.
     *
     * @throws IOException if a file cannot be read, or the metrics are empty, reset, or of another system; the message
     *     is one line with a hint
     */
    public static ClusterMetrics read(List<Path> paths, MetricNames names) throws IOException {
        Set<String> wanted = Set.of(
                names.logSync() + "_bucket",
                names.databaseCommit() + "_bucket",
                names.peerRoundTrip() + "_bucket",
                names.leaderChanges(),
                names.memberId(),
                START_TIME,
                LAST_GC_TIME);
        Map<String, List<Page>> pages = new TreeMap<>();
        Map<String, Map<String, Series>> ranges = new TreeMap<>();
        for (Path path : paths) {
            for (Path each : LogFiles.find(path)) {
                MetricsFile file = MetricsFile.read(each, wanted::contains);
                if (file.series().isEmpty()
                        || (file.page()
                                && histogram(file.series(), names.logSync())
                                        .buckets()
                                        .isEmpty())) {
                    throw new IOException(each + " has " + Formats.count(file.names(), "metric") + ", but not "
                            + names.logSync() + "_bucket; save the metrics of the members themselves");
                }
                if (file.page()) {
                    Page page = Page.of(file, names);
                    pages.computeIfAbsent(page.member, member -> new ArrayList<>())
                            .add(page);
                } else {
                    for (Series series : file.series()) {
                        ranges.computeIfAbsent(series.labels().getOrDefault("instance", ""), member -> new HashMap<>())
                                .putIfAbsent(series.name() + series.labels(), series);
                    }
                }
            }
        }
        if (pages.isEmpty() == ranges.isEmpty()) {
            throw new IOException(
                    pages.isEmpty()
                            ? paths.get(0) + " contains no file; save a /metrics page of each member in it"
                            : "pages and range queries would count the same events twice; pass only one kind");
        }
        List<Member> members = new ArrayList<>();
        for (List<Page> ofMember : pages.values()) {
            members.add(fromPages(ofMember, names));
        }
        for (Map.Entry<String, Map<String, Series>> instance : ranges.entrySet()) {
            List<Series> series = List.copyOf(instance.getValue().values());
            DoubleSummaryStatistics times = series.stream()
                    .flatMap(each -> each.times().stream())
                    .mapToDouble(Double::doubleValue)
                    .summaryStatistics();
            members.add(member(instance.getKey(), times.getMax() - times.getMin(), series, 0, names));
        }
        members.sort(Comparator.comparing(Member::name));
        return new ClusterMetrics(members);
    }

    /** Returns the longest time that the counters of a member cover. */
    public Duration span() {
        return members.stream().map(Member::span).reduce(Duration.ZERO, Grid::max);
    }

    /**
     * Returns the fewest leader changes that a member saw; empty if none exports them. The other members overcount,
     * because a follower that loses contact counts a change when it finds the same leader again.
     */
    public OptionalLong leaderChanges() {
        return members.stream()
                .flatMapToLong(member -> member.leaderChanges.stream())
                .min();
    }

    /** Returns the highest median round trip from a member to its peers; empty if none was recorded. */
    public Optional<Duration> roundTrip() {
        return members.stream()
                .flatMap(member -> member.roundTrips.percentile(50).stream())
                .max(Comparator.naturalOrder());
    }

    private static Member fromPages(List<Page> pages, MetricNames names) throws IOException {
        pages.sort(Comparator.comparingDouble(Page::savedAt).thenComparingLong(Page::syncs));
        Page first = pages.get(0);
        Page last = pages.get(pages.size() - 1);
        String name = name(first.file.path(), last.file.path());
        if (pages.size() == 1) {
            return member(name, first.savedAt - first.startedAt, first.file.series(), 1, names);
        }
        if (Math.abs(last.startedAt - first.startedAt) > 1 || last.syncs < first.syncs) {
            throw new IOException("the counters were reset between " + first.file.path() + " and " + last.file.path()
                    + ", because the member restarted; pass only one of them");
        }
        Map<String, Double> before = new HashMap<>();
        first.file.series().forEach(series -> before.put(series.name() + series.labels(), series.increase()));
        List<Series> increases = last.file.series().stream()
                .map(series -> new Series(
                        series.name(),
                        series.labels(),
                        List.of(),
                        List.of(series.increase() - before.getOrDefault(series.name() + series.labels(), 0.0))))
                .toList();
        return member(name, last.savedAt - first.savedAt, increases, 0, names);
    }

    /** Returns the common beginning of the names of a member's pages, such as {@code n1} for {@code n1-start.prom}. */
    private static String name(Path first, Path last) {
        String one = String.valueOf(first.getFileName()).replaceFirst("(\\.(prom|txt|metrics|gz))+$", "");
        String other = String.valueOf(last.getFileName());
        int differsAt = Arrays.mismatch(one.toCharArray(), other.toCharArray());
        if (differsAt < 0 || differsAt == one.length()) {
            return one;
        }
        String common = one.substring(0, differsAt).replaceFirst("[-_.][^-_.]*$", "");
        return common.isEmpty() ? one : common;
    }

    private static Member member(
            String name, double seconds, List<Series> series, int initialLeaders, MetricNames names)
            throws IOException {
        Histogram syncs = histogram(series, names.logSync());
        if (syncs.count() == 0 || !(seconds >= 1)) {
            throw new IOException("the metrics of " + (name.isEmpty() ? "the cluster" : name) + " record no "
                    + (syncs.count() == 0 ? "fsync in " + names.logSync() + "_bucket" : "elapsed time")
                    + "; save them over a longer time, while clients write");
        }
        return new Member(
                name,
                Duration.ofMillis(Math.round(seconds * 1000)),
                syncs,
                histogram(series, names.databaseCommit()),
                histogram(series, names.peerRoundTrip()),
                series.stream()
                        .filter(each -> each.name().equals(names.leaderChanges()))
                        .mapToLong(each -> Math.max(0, Math.round(each.increase()) - initialLeaders))
                        .max());
    }

    /** Returns the sum of a histogram's series over all labels, such as the peer. */
    private static Histogram histogram(List<Series> series, String name) {
        SortedMap<Double, Double> cumulative = new TreeMap<>();
        for (Series each : series) {
            OptionalDouble bound = MetricsFile.number(each.labels().getOrDefault("le", ""));
            if (each.name().equals(name + "_bucket") && bound.isPresent() && bound.getAsDouble() > 0) {
                cumulative.merge(bound.getAsDouble(), each.increase(), Double::sum);
            }
        }
        return Histogram.of(cumulative);
    }

    /**
     * A saved {@code /metrics} page. Times are seconds since the epoch.
     *
     * @param member identifies the member
     * @param syncs the number of fsyncs so far
     */
    private record Page(MetricsFile file, String member, double startedAt, double savedAt, long syncs) {
        static Page of(MetricsFile file, MetricNames names) throws IOException {
            double startedAt = find(file, START_TIME)
                    .orElseThrow(() -> new IOException(file.path() + " lacks " + START_TIME
                            + ", so its time span is unknown; save the complete page"))
                    .increase();
            // Copying a file changes its modification time, so trust that only if the page agrees with it.
            double modifiedAt = Files.getLastModifiedTime(file.path()).toMillis() / 1e3;
            double collectedAt = find(file, LAST_GC_TIME).map(Series::increase).orElse(0.0);
            boolean plausible = collectedAt < startedAt - 1
                    || (modifiedAt >= collectedAt - 1 && modifiedAt <= collectedAt + MAX_SECONDS_SINCE_GC);
            return new Page(
                    file,
                    find(file, names.memberId())
                            .map(id -> id.labels().toString())
                            .orElse("started at " + startedAt),
                    startedAt,
                    plausible ? modifiedAt : collectedAt,
                    histogram(file.series(), names.logSync()).count());
        }

        private static Optional<Series> find(MetricsFile file, String name) {
            return file.series().stream()
                    .filter(series -> series.name().equals(name))
                    .findFirst();
        }
    }
}
