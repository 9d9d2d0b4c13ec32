package io.schism.tune.internal;

import io.schism.api.system.timeouts.LogEvent;
import io.schism.simulation.Stalls;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.ClusterMetrics;
import io.schism.tune.internal.observation.Histogram;
import io.schism.tune.internal.observation.Observations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.statistics.distribution.BinomialDistribution;

/**
 * The stalls that a cluster must live with, from its logs, its metrics or the user's assumptions. Immutable.
 *
 * @param stalls the classes of stalls with their rates; empty if no rate is known
 * @param observationTime the time in which a longer stall would have been seen, summed over the members; empty if the rates
 *     are hypothetical or unknown
 * @param lengths the lengths that occur, longest first; for a histogram, the upper bounds of its buckets
 * @param disk whether the longest stall is an fsync rather than a pause of the process
 * @param slowNode the node that has significantly more of the long stalls than the others, if it has any of the
 *     kind of the longest
 * @param observed the data that the profile is based on; empty if the stalls are hypothetical
 */
public record StallProfile(
        List<Stalls> stalls,
        Optional<Duration> observationTime,
        List<Duration> lengths,
        boolean disk,
        Optional<String> slowNode,
        Observations observed) {
    /** Shorter stalls are ordinary latency, and do not count as unavailability. */
    public static final Duration SHORTEST = Duration.ofMillis(100);

    /** The length above which an fsync is logged, and above which a stall counts as long. */
    public static final Duration LONG = Duration.ofSeconds(1);

    /** Logs that cover less time say nothing about rates. */
    private static final Duration MIN_SPAN = Duration.ofSeconds(30);

    private static final double SIGNIFICANCE = 0.01;

    /** Rates are extrapolated to a day only from at least this much data. */
    private static final Duration MIN_SPAN_FOR_A_DAY = Duration.ofMinutes(30);

    private static final Duration DAY = Duration.ofDays(1);

    /**
     * Stalls that a source recorded within {@code span}.
     *
     * @param node empty for whichever node leads
     * @param members the number of members that the source covers; 1 for the leader
     */
    private record Seen(
            String node, Duration shortest, Duration longest, long count, boolean disk, Duration span, int members) {
        /**
         * Returns the rates. The nodes are pooled unless one is slow, because in a small sample some node has no stall
         * by chance, and would keep the leadership forever in the simulation.
         */
        Stream<Stalls> rates(Optional<String> slow, int nodes) {
            if (node.isEmpty() || slow.isEmpty() || members == 1) {
                return Stream.of(rate(OptionalInt.empty(), members));
            }
            return node.equals(slow.get())
                    ? Stream.of(rate(OptionalInt.of(0), 1))
                    : IntStream.range(1, nodes).mapToObj(other -> rate(OptionalInt.of(other), members - 1));
        }

        private Stalls rate(OptionalInt index, int pooled) {
            return new Stalls(
                    index, shortest, longest, count, Grid.max(span, MIN_SPAN).multipliedBy(pooled));
        }
    }

    public StallProfile {
        stalls = List.copyOf(stalls);
        lengths = lengths.stream().distinct().sorted(Comparator.reverseOrder()).toList();
    }

    /** Returns the profile of a leader pause whose frequency is unknown. */
    public static StallProfile ofPause(Duration pause) {
        return new StallProfile(
                List.of(), Optional.empty(), List.of(pause), false, Optional.empty(), Observations.NONE);
    }

    /** Returns the profile of hypothetical fsync spikes. */
    public static StallProfile ofSpikes(List<Spike> spikes) {
        return new StallProfile(
                spikes.stream()
                        .map(spike ->
                                new Stalls(OptionalInt.empty(), spike.shortest(), spike.longest(), 1, spike.interval()))
                        .toList(),
                Optional.empty(),
                spikes.stream().map(Spike::longest).toList(),
                true,
                Optional.empty(),
                Observations.NONE);
    }

    /**
     * Returns the profile of what a cluster recorded. Logs state the exact length of an fsync, so they replace each
     * bucket of the histograms whose fsyncs they all contain.
     *
     * @param nodes the size of the simulated cluster; members without data are assumed to be like the others
     */
    public static StallProfile observed(Observations observed, int nodes) {
        List<ClusterLogs.Stall> logged =
                new ArrayList<>(observed.logs().map(ClusterLogs::stalls).orElse(List.of()));
        logged.removeIf(stall -> stall.length().compareTo(SHORTEST) < 0);
        List<Seen> seen = new ArrayList<>();
        for (List<Seen> bucket : fromMetrics(observed.measured())) {
            Predicate<ClusterLogs.Stall> inBucket = stall -> stall.kind() == LogEvent.Stall.Kind.FSYNC
                    && stall.length().compareTo(bucket.get(0).shortest) > 0
                    && stall.length().compareTo(bucket.get(0).longest) <= 0;
            if (logged.stream().filter(inBucket).count()
                    < bucket.stream().mapToLong(Seen::count).sum()) {
                logged.removeIf(inBucket);
                seen.addAll(bucket);
            }
        }
        observed.logs().ifPresent(logs -> seen.addAll(fromLogs(logs, logged, nodes)));
        Optional<String> slow = slowNode(seen);
        Duration span = observed.span();
        boolean disk = seen.stream()
                .max(Comparator.comparing(Seen::longest))
                .map(Seen::disk)
                .orElse(false);
        boolean timed = span.compareTo(MIN_SPAN) >= 0;
        return new StallProfile(
                timed ? seen.stream().flatMap(each -> each.rates(slow, nodes)).toList() : List.of(),
                timed ? Optional.of(span.multipliedBy(observed.membersCovering(span.dividedBy(2)))) : Optional.empty(),
                seen.stream().map(Seen::longest).toList(),
                disk,
                slow.filter(node -> seen.stream().anyMatch(each -> each.node.equals(node) && each.disk == disk)),
                observed);
    }

    private static Collection<Seen> fromLogs(ClusterLogs logs, List<ClusterLogs.Stall> stalls, int nodes) {
        // Group stalls whose lengths differ by less than 5%, so that a long log yields few classes.
        Map<List<Object>, Seen> groups = new LinkedHashMap<>();
        for (ClusterLogs.Stall stall : stalls) {
            boolean disk = stall.kind() == LogEvent.Stall.Kind.FSYNC;
            boolean ofLeader = !disk && stall.kind() != LogEvent.Stall.Kind.PAUSE;
            String node = ofLeader ? "" : stall.node();
            int members = ofLeader ? 1 : Math.min(nodes, logs.members().size());
            // The long log of one member must not dilute the stalls in the short log of another.
            Duration span = logs.members().stream()
                    .filter(member -> member.name().equals(stall.node()))
                    .map(member -> Grid.max(member.span(), MIN_SPAN_FOR_A_DAY))
                    .filter(own -> own.multipliedBy(2).compareTo(logs.span()) < 0)
                    .findFirst()
                    .orElse(logs.span());
            double lengthClass = Math.floor(Math.log((double) stall.length().toNanos()) / Math.log(1.05));
            groups.merge(
                    List.of(node, disk, span, lengthClass),
                    new Seen(node, stall.length(), stall.length(), 1, disk, span, members),
                    (longer, next) ->
                            new Seen(node, next.shortest, longer.longest, longer.count + 1, disk, span, members));
        }
        return groups.values();
    }

    /** Returns the slow fsyncs of all members, by bucket. */
    private static Collection<List<Seen>> fromMetrics(List<ClusterMetrics.Member> members) {
        Map<Duration, List<Seen>> buckets = new TreeMap<>();
        for (ClusterMetrics.Member member : members) {
            for (Histogram.Bucket each : member.logSyncs().buckets()) {
                if (each.count() > 0 && each.low().compareTo(SHORTEST) >= 0) {
                    Seen seen = new Seen(
                            member.name(), each.low(), each.high(), each.count(), true, member.span(), members.size());
                    buckets.computeIfAbsent(each.low(), low -> new ArrayList<>())
                            .add(seen);
                }
            }
        }
        return buckets.values();
    }

    /** Returns the node with significantly more long stalls than chance explains (one-sided binomial test). */
    private static Optional<String> slowNode(List<Seen> seen) {
        Map<String, Long> counts = new TreeMap<>();
        int members = 1;
        for (Seen each : seen) {
            if (!each.node.isEmpty() && each.shortest.compareTo(LONG) >= 0) {
                counts.merge(each.node, each.count, Long::sum);
                members = Math.max(members, each.members);
            }
        }
        int total = (int) Math.min(
                1 << 30, counts.values().stream().mapToLong(Long::longValue).sum());
        BinomialDistribution chance = BinomialDistribution.of(total, 1.0 / members);
        double level = SIGNIFICANCE / members;
        return counts.entrySet().stream()
                .filter(entry -> 2 * entry.getValue() > total)
                .filter(entry -> chance.survivalProbability((int) Math.min(total, entry.getValue()) - 1) < level)
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Returns the period to forecast: a day, or the observed time if that is too short to extrapolate from. */
    public Duration horizon() {
        return observed.isEmpty() || observed.span().compareTo(MIN_SPAN_FOR_A_DAY) >= 0 ? DAY : observed.span();
    }

    /** Returns how often the leader is expected to crash or be isolated within a period. */
    double leaderFailures(Duration period) {
        double count = observed.elections(ClusterLogs.Cause.CRASH).size()
                + observed.elections(ClusterLogs.Cause.NETWORK).size();
        return observed.logs()
                .map(logs -> count
                        * period.toSeconds()
                        / Grid.max(logs.span(), MIN_SPAN).toSeconds())
                .orElse(0.0);
    }

    /**
     * Returns whether a shorter timeout can rely on this profile: it covers a day on every member, and nothing hints at
     * stalls of unknown length.
     */
    boolean isExhaustive(int nodes) {
        long explained =
                observed.logs().map(logs -> logs.stalls().size() * (nodes - 1L)).orElse(0L);
        long late = observed.metrics()
                .map(all -> all.total(member -> member.lateHeartbeats().orElse(0L)))
                .orElse(0L);
        // Without the counter of late heartbeats, metrics show no pause of the process.
        Observations complete = observed.measured().stream()
                        .allMatch(member -> member.lateHeartbeats().isPresent())
                ? observed
                : new Observations(observed.logs(), Optional.empty());
        return observed.isEmpty()
                || (complete.membersCovering(DAY.minusHours(1)) >= nodes
                        && late <= explained
                        && observed.logs()
                                .filter(logs -> logs.reconnections() > 0)
                                .isEmpty());
    }

    /** Returns the longest stall, or zero if there is none. */
    public Duration longest() {
        return lengths.isEmpty() ? Duration.ZERO : lengths.get(0);
    }

    /** Returns whether the frequency of the stalls is known. */
    public boolean hasRates() {
        return observationTime.isPresent() || !stalls.isEmpty();
    }
}
