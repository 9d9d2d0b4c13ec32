package io.schism.tune.internal.observation;

import io.schism.api.system.timeouts.TimeoutModel.MetricNames;
import io.schism.tune.internal.input.InputFiles;
import io.schism.tune.internal.input.MetricsFile;
import io.schism.tune.internal.input.MetricsFile.Series;
import io.schism.tune.internal.input.PrometheusClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * What the Prometheus metrics of a cluster say about its disks, its network and its elections. Immutable.
 *
 * @param members the members, sorted by name; never empty
 * @param warnings what the server said against the completeness of its responses
 * @param asked the period that was queried; empty for files
 */
public record ClusterMetrics(List<Member> members, MetricNames names, List<String> warnings, Optional<Duration> asked) {
    /** Targets that differ in these labels belong to different clusters, or were scraped twice. */
    private static final List<String> CLUSTER_LABELS = List.of("cluster", "namespace", "job", "prometheus_replica");

    /**
     * The metrics of one member, summed over the lifetimes of its processes.
     *
     * @param name its {@code instance} label, or else the name of its first file
     * @param span the part of the period that the counters cover; zero for an excerpt
     * @param logSyncs the fsyncs of the write-ahead log
     * @param commits the commits of the database, which delay requests but no heartbeats
     * @param roundTrip the round trip to its most distant live peer
     * @param clusterSize the number of members that it knows, including itself
     * @param leaderChanges the new leaders that it saw, except the first after each start; empty if not exported
     * @param hasLeader whether it had a leader in its last sample; empty if not exported
     * @param lacking the metric without which these are only an excerpt, which shows percentiles but no rate of stalls
     */
    public record Member(
            String name,
            Period period,
            Duration span,
            int restarts,
            Histogram logSyncs,
            Histogram commits,
            Optional<Duration> roundTrip,
            Optional<Integer> clusterSize,
            Optional<Long> leaderChanges,
            Optional<Long> lateHeartbeats,
            Optional<Boolean> hasLeader,
            Optional<String> lacking) {
        /** Returns whether it is known to have had no leader in its last sample. */
        public boolean leaderless() {
            return !hasLeader.orElse(true);
        }

        public boolean isExcerpt() {
            return lacking.isPresent();
        }
    }

    public ClusterMetrics {
        members = List.copyOf(members);
        warnings = List.copyOf(warnings);
    }

    /**
     * Reads files, pipes or directories. One page of a process covers the time since it started. Several pages, or
     * range queries, cover the time from the first sample to the last, across restarts.
     *
     * @throws IOException if a file cannot be read, or the metrics are empty, of another system or of several clusters;
     *     the message is one line with a hint
     */
    public static ClusterMetrics read(List<Path> paths, MetricNames names) throws IOException {
        Set<String> wanted = wanted(names);
        List<Series> series = new ArrayList<>();
        Set<String> warnings = new LinkedHashSet<>();
        for (Path file : InputFiles.find(paths)) {
            MetricsFile.Metrics found = MetricsFile.read(file, wanted::contains);
            warnings.addAll(found.warnings());
            if (!series.addAll(found.series())) {
                throw new IOException(file + " lacks " + names.logSync() + "_bucket; save the metrics of the members");
            }
        }
        return new ClusterMetrics(members(series, names), names, List.copyOf(warnings), Optional.empty());
    }

    /** As {@link #read}, for the series of a Prometheus server that match the labels, in the period that ends now. */
    public static ClusterMetrics query(PrometheusClient server, String labels, Duration period, MetricNames names)
            throws IOException {
        MetricsFile.Metrics found = server.read(wanted(names), names.leaderChanges(), labels, period);
        return new ClusterMetrics(members(found.series(), names), names, found.warnings(), Optional.of(period));
    }

    private static Set<String> wanted(MetricNames names) {
        return Set.of(
                names.logSync() + "_bucket",
                names.databaseCommit() + "_bucket",
                names.peerRoundTrip() + "_bucket",
                names.leaderChanges(),
                names.lateHeartbeats(),
                names.memberId(),
                names.knownMembers(),
                names.activePeers(),
                names.hasLeader(),
                MetricsFile.START_TIME);
    }

    private static List<Member> members(List<Series> series, MetricNames names) throws IOException {
        if (series.stream().map(each -> each.page().isPresent()).distinct().count() > 1) {
            throw new IOException("pages and range queries would count the same events twice; pass only one kind");
        }
        // A member keeps its ID when its address or the name of its file changes.
        Map<String, String> ids = new HashMap<>();
        Set<List<String>> clusters = new HashSet<>();
        for (Series each : series) {
            if (each.name().equals(names.memberId())) {
                ids.put(target(each), MemberSamples.memberLabel(each, names));
            } else if (!each.name().equals(MetricsFile.START_TIME)) {
                ids.putIfAbsent(target(each), target(each));
                clusters.add(CLUSTER_LABELS.stream()
                        .filter(each.labels()::containsKey)
                        .map(label -> label + "=" + each.labels().get(label))
                        .toList());
            }
        }
        Map<String, List<Series>> byMember = series.stream()
                .filter(each -> ids.containsKey(target(each)))
                .collect(Collectors.groupingBy(
                        each -> ids.getOrDefault(target(each), ""), TreeMap::new, Collectors.toList()));
        if (byMember.isEmpty()) {
            throw new IOException("no file has " + names.logSync() + "_bucket; save a /metrics page of each member");
        }
        if (clusters.size() > 1 && clusters.size() != byMember.size()) { // each member may have its own job
            throw new IOException("the series come from " + clusters + "; select one cluster, such as with --selector");
        }
        Map<String, Member> members = new TreeMap<>();
        Map<Set<String>, List<String>> byKnownIds = new LinkedHashMap<>();
        for (List<Series> own : byMember.values()) {
            String name =
                    own.stream().map(ClusterMetrics::name).sorted().findFirst().orElseThrow();
            name = members.containsKey(name) ? target(own.get(0)) : name;
            members.put(name, new MemberSamples(own, names).observe(name));
            Set<String> known = own.stream()
                    .filter(each -> each.name().equals(names.knownMembers()))
                    .map(each -> MemberSamples.memberLabel(each, names))
                    .collect(Collectors.toCollection(HashSet::new));
            join(byKnownIds, name, known);
        }
        if (byKnownIds.size() > 1) {
            throw new IOException("the members belong to " + byKnownIds.size() + " clusters, " + byKnownIds.values()
                    + "; select one cluster, such as with --selector");
        }
        return List.copyOf(members.values());
    }

    /** Adds a member to its cluster. Members that know a common ID are in the same one. */
    private static void join(Map<Set<String>, List<String>> clusters, String member, Set<String> knownIds) {
        List<String> members = new ArrayList<>();
        for (Set<String> other : List.copyOf(clusters.keySet())) {
            if (!Collections.disjoint(other, knownIds)) {
                knownIds.addAll(other);
                members.addAll(clusters.remove(other));
            }
        }
        if (!knownIds.isEmpty()) {
            members.add(member);
            clusters.put(knownIds, members);
        }
    }

    private static String target(Series series) {
        String file = series.page().map(Path::toString).orElse("the cluster");
        return series.labels().getOrDefault("pod", series.labels().getOrDefault("instance", file));
    }

    private static String name(Series series) {
        return target(series).replaceAll(".*/|(-(start|end|before|after))?(\\.(prom|txt|metrics|gz))+$", "");
    }

    /** Returns the member that saw the most leader changes. The others were down or restarted for some of them. */
    public Member witness() {
        return Collections.max(
                members,
                Comparator.comparing((Member member) -> !member.isExcerpt())
                        .thenComparing(member -> member.leaderChanges.orElse(-1L))
                        .thenComparing(Member::span));
    }

    /** Returns the sum of a value over all members. */
    public long total(ToLongFunction<Member> value) {
        return members.stream().mapToLong(value).sum();
    }

    /** Returns the round trip of the slowest link; empty if none was recorded. */
    public Optional<Duration> roundTrip() {
        return members.stream().flatMap(member -> member.roundTrip.stream()).max(Comparator.naturalOrder());
    }
}
