package io.schism.tune.internal;

import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.simulation.StallTimeline;
import io.schism.simulation.StallTimeline.Undated;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.ClusterMetrics;
import io.schism.tune.internal.observation.Histogram;
import io.schism.tune.internal.observation.Observations;
import io.schism.tune.internal.observation.ObservedProblem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import shaded.schism.org.apache.commons.statistics.distribution.BinomialDistribution;

/**
 * The stalls that a cluster must live with, from its logs, its metrics or the user's assumptions. Immutable.
 *
 * @param timeline the stalls to replay; empty if it is unknown how often they occur
 * @param lengths the lengths that occur, longest first; for a histogram, the upper bounds of its buckets
 * @param disk whether the longest stall is an fsync rather than a pause of the process
 * @param slowNode the node that has significantly more of the long stalls than the others, if it has any of the
 *     kind of the longest
 * @param observed the data that the profile is based on; empty if the stalls are hypothetical
 */
public record StallProfile(
        Optional<StallTimeline> timeline,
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
         * Returns the rate of these stalls on the nodes whose own are not dated. The nodes are pooled unless one is
         * slow, because in a small sample some node has no stall by chance, and would keep the leadership forever in
         * the simulation.
         */
        Undated rate(List<Integer> nodes, Optional<String> slow) {
            boolean pooled = node.isEmpty() || slow.isEmpty() || members == 1 || nodes.size() == 1;
            boolean own = !pooled && node.equals(slow.get());
            double seconds = seconds(Grid.max(span, MIN_SPAN)) * (pooled ? members : own ? 1 : members - 1);
            List<Integer> hit = pooled ? nodes : own ? nodes.subList(0, 1) : nodes.subList(1, nodes.size());
            return new Undated(hit, shortest, longest, count / seconds);
        }
    }

    public StallProfile {
        lengths = lengths.stream().distinct().sorted(Comparator.reverseOrder()).toList();
    }

    /** Adds hypothetical fsync spikes. If the frequency of observed stalls is unknown, that of the sum is too. */
    StallProfile withSpikes(List<Spike> spikes, int nodes) {
        if (spikes.isEmpty()) {
            return this;
        }
        Optional<StallTimeline> known = observed.isEmpty()
                ? Optional.of(new StallTimeline(List.of(), Duration.ZERO, List.of(), false))
                : timeline;
        boolean dominate = spikes.stream().anyMatch(spike -> spike.longest().compareTo(longest()) > 0);
        return new StallProfile(
                known.map(others -> new StallTimeline(
                        others.dated(),
                        others.span(),
                        Stream.concat(others.undated().stream(), spikes.stream().map(spike -> spike.on(nodes)))
                                .toList(),
                        others.together())),
                Stream.concat(lengths.stream(), spikes.stream().map(Spike::longest))
                        .toList(),
                disk || dominate,
                slowNode.filter(node -> !dominate),
                observed);
    }

    /**
     * Returns the profile of what a cluster recorded. Logs state the exact length of an fsync, so they replace each
     * bucket of the histograms whose fsyncs they all contain.
     *
     * @param nodes the size of the simulated cluster; members without data are assumed to be like the others
     * @param pause a leader pause that the data does not show, and that is taken to precede each unexplained election
     */
    public static StallProfile observed(Observations observed, int nodes, Optional<Duration> pause) {
        List<ClusterLogs.Stall> logged =
                new ArrayList<>(observed.logs().map(ClusterLogs::stalls).orElse(List.of()));
        pause.ifPresent(length -> observed.elections(ClusterLogs.Cause.UNEXPLAINED)
                .forEach(election -> logged.add(new ClusterLogs.Stall(
                        election.previous(), length, LogEvent.Stall.Kind.SILENCE, election.time()))));
        logged.sort(Comparator.comparing(ClusterLogs.Stall::length).reversed());
        logged.removeIf(stall -> stall.length().compareTo(SHORTEST) < 0);
        List<Seen> seen = new ArrayList<>();
        for (List<Seen> bucket : fromMetrics(observed.measuredInFull())) {
            Predicate<ClusterLogs.Stall> inBucket = stall -> stall.kind() == LogEvent.Stall.Kind.FSYNC
                    && stall.length().compareTo(bucket.get(0).shortest) > 0
                    && stall.length().compareTo(bucket.get(0).longest) <= 0;
            if (logged.stream().filter(inBucket).count()
                    < bucket.stream().mapToLong(Seen::count).sum()) {
                logged.removeIf(inBucket);
                seen.addAll(bucket);
            }
        }
        List<String> replayed = replayedMembers(observed, nodes);
        Map<Boolean, List<ClusterLogs.Stall>> byDated = logged.stream()
                .collect(Collectors.partitioningBy(
                        stall -> replayed.contains(stall.node()) && stall.end().isAfter(Instant.EPOCH)));
        List<ClusterLogs.Stall> dated = byDated.getOrDefault(true, List.of());
        seen.addAll(fromLogs(observed, byDated.getOrDefault(false, List.of()), nodes));
        List<Seen> undated = List.copyOf(seen);
        seen.addAll(fromLogs(observed, dated, nodes));
        Optional<String> slow = slowNode(seen);

        List<Undated> rates = new ArrayList<>();
        undated.forEach(each -> rates.add(each.rate(range(0, nodes), slow)));
        if (replayed.size() < nodes) {
            fromLogs(observed, dated, nodes).stream()
                    .filter(each -> !each.node.isEmpty() && !slow.equals(Optional.of(each.node)))
                    .forEach(each -> rates.add(each.rate(range(replayed.size(), nodes), Optional.empty())));
        }
        StallTimeline timeline = new StallTimeline(
                observed.logs()
                        .map(logs -> dated(
                                logs, dated, replayed, nodes, slow.isEmpty() && followTheLeader(logs, dated, nodes)))
                        .orElse(List.of()),
                observed.logs().map(ClusterLogs::span).orElse(Duration.ZERO),
                rates,
                observed.hasSharedStalls());
        boolean disk = seen.stream()
                .max(Comparator.comparing(Seen::longest))
                .filter(longest -> longest.longest.compareTo(pause.orElse(Duration.ZERO)) >= 0)
                .map(Seen::disk)
                .orElse(false);
        return new StallProfile(
                Optional.of(timeline).filter(any -> observed.span().compareTo(MIN_SPAN) >= 0),
                Stream.concat(seen.stream().map(Seen::longest), pause.stream()).toList(),
                disk,
                slow.filter(node -> seen.stream().anyMatch(each -> each.node.equals(node) && each.disk == disk)),
                observed);
    }

    /** Returns the members whose logs cover most of the time. None, if they are too few to show a stalled majority. */
    private static List<String> replayedMembers(Observations observed, int nodes) {
        Duration half = Grid.max(observed.logs().map(ClusterLogs::span).orElse(MIN_SPAN), MIN_SPAN)
                .dividedBy(2);
        List<String> names = observed.logged().stream()
                .filter(member -> member.span().compareTo(half) >= 0)
                .map(ClusterLogs.Member::name)
                .toList();
        return 2 * names.size() > nodes && names.size() <= nodes ? names : List.of();
    }

    /** Returns whether the stalls hit changing leaders too often for chance, as when the leader's load causes them. */
    private static boolean followTheLeader(ClusterLogs logs, List<ClusterLogs.Stall> stalls, int nodes) {
        List<ClusterLogs.Stall> own =
                stalls.stream().filter(stall -> !isOfLeader(stall)).toList();
        List<String> hit = own.stream()
                .filter(stall -> logs.leaderAt(stall.start()).equals(Optional.of(stall.node())))
                .map(ClusterLogs.Stall::node)
                .toList();
        return Set.copyOf(hit).size() > 1
                && hit.size() >= 0.9 * own.size()
                && BinomialDistribution.of(own.size(), 1.0 / nodes).survivalProbability(hit.size() - 1) < SIGNIFICANCE;
    }

    /** Numbers the members by their position in the list. The last number stands for a leader without a log. */
    private static List<StallTimeline.Stall> dated(
            ClusterLogs logs, List<ClusterLogs.Stall> stalls, List<String> members, int nodes, boolean ofLeader) {
        NavigableSet<Instant> handovers = new TreeSet<>(Set.of(Instant.MIN));
        logs.elections().stream()
                .filter(election -> election.cause() != ClusterLogs.Cause.STALL)
                .forEach(election -> handovers.add(election.time()));
        List<ClusterLogs.Stall> sorted = stalls.stream()
                .sorted(Comparator.comparing(ClusterLogs.Stall::start))
                .toList();
        List<StallTimeline.Stall> dated = new ArrayList<>();
        for (ClusterLogs.Stall stall : sorted) {
            int leader = logs.leaderAt(stall.start())
                    .filter(name -> members.contains(name) || members.size() < nodes)
                    .map(name -> members.contains(name) ? members.indexOf(name) : nodes - 1)
                    .orElse(StallTimeline.UNKNOWN);
            Set<Instant> passed = handovers.headSet(stall.start());
            dated.add(new StallTimeline.Stall(
                    ofLeader || isOfLeader(stall) ? StallTimeline.UNKNOWN : members.indexOf(stall.node()),
                    seconds(Duration.between(sorted.get(0).start(), stall.start())),
                    seconds(stall.length()),
                    leader,
                    !passed.isEmpty() && leader != StallTimeline.UNKNOWN));
            passed.clear();
        }
        return dated;
    }

    /** Returns whether only a leader reveals such a stall, so that any other leader would have had it too. */
    private static boolean isOfLeader(ClusterLogs.Stall stall) {
        return stall.kind() == LogEvent.Stall.Kind.LATE_HEARTBEAT || stall.kind() == LogEvent.Stall.Kind.SILENCE;
    }

    private static List<Integer> range(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    private static double seconds(Duration time) {
        return time.toSeconds() + time.toNanosPart() / 1e9;
    }

    private static Collection<Seen> fromLogs(Observations observed, List<ClusterLogs.Stall> stalls, int nodes) {
        // Group stalls whose lengths differ by less than 5%, so that a long log yields few classes.
        Map<List<Object>, Seen> groups = new LinkedHashMap<>();
        for (ClusterLogs.Stall stall : stalls) {
            ClusterLogs logs = observed.logs().orElseThrow();
            boolean disk = stall.kind() == LogEvent.Stall.Kind.FSYNC;
            boolean ofLeader = isOfLeader(stall);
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

    /**
     * Returns the seconds per {@linkplain #horizon horizon} for which writes are blocked because the leader crashes, is
     * isolated, or is deposed by a follower.
     */
    double failoverSeconds(Timeouts current, Forecast setting) {
        int failures = observed.elections(ClusterLogs.Cause.CRASH).size()
                + observed.elections(ClusterLogs.Cause.QUORUM_LOST).size();
        double blocked = failures * seconds(setting.median());
        double factor = seconds(setting.timeouts().election()) / seconds(current.election());
        for (ClusterLogs.Election election : observed.elections(ClusterLogs.Cause.HIGHER_TERM)) {
            // The follower was away for up to two timeouts before it noticed. It raises its term only if it is away
            // for longer than its own timeout, and the outage that follows consists of further timeouts.
            double away = 2
                    + Math.max(0, seconds(election.longestWait().minus(election.leaderless())))
                            / seconds(current.election());
            blocked += Math.max(0, Math.min(1, away / factor - 1)) * factor * seconds(election.leaderless());
        }
        return perHorizon(blocked);
    }

    /** Scales an amount from the time that the logs cover to the {@linkplain #horizon horizon}. */
    double perHorizon(double logged) {
        return logged
                * seconds(horizon())
                / seconds(Grid.max(observed.logs().map(ClusterLogs::span).orElse(MIN_SPAN), MIN_SPAN));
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
        return complete.membersCovering(DAY.minusHours(1)) >= nodes
                && late <= explained
                && !observed.shows(ObservedProblem.Kind.MISSED_HEARTBEATS)
                && !observed.shows(ObservedProblem.Kind.UNEXPLAINED_ELECTIONS)
                && !observed.shows(ObservedProblem.Kind.FLAPPING_LINK)
                && observed.logs().filter(logs -> logs.reconnections() > 0).isEmpty();
    }

    /** Returns the longest stall, or zero if there is none. */
    public Duration longest() {
        return lengths.isEmpty() ? Duration.ZERO : lengths.get(0);
    }

    /** Returns the bucket of the longest stall, if only a histogram shows it. */
    public Optional<Histogram.Bucket> longestBucket() {
        return observed.measured().stream()
                .flatMap(member -> member.logSyncs().last().stream())
                .filter(bucket -> bucket.high().equals(longest()))
                .findFirst();
    }

    /** Returns how many stalls in the data may be longer than this. Logs and metrics can show the same ones. */
    long countLongerThan(Duration length) {
        long logged = observed.logs().stream()
                .flatMap(logs -> logs.stalls().stream())
                .filter(stall -> stall.length().compareTo(length) > 0)
                .count();
        long measured = observed.measuredInFull().stream()
                .flatMap(member -> member.logSyncs().buckets().stream())
                .filter(bucket -> bucket.high().compareTo(length) > 0)
                .mapToLong(Histogram.Bucket::count)
                .sum();
        return Math.max(logged, measured);
    }

    /** Returns whether the frequency of the stalls is known. */
    public boolean hasRates() {
        return timeline.isPresent();
    }

    /** Returns whether the data has stalls of which it cannot show if they coincide, as metrics cannot. */
    public boolean mayCoincide() {
        return !observed.isEmpty()
                && timeline.filter(all -> !all.together()).stream()
                        .flatMap(all -> all.undated().stream())
                        .anyMatch(each ->
                                each.nodes().size() > 1 && each.longest().compareTo(LONG) > 0);
    }
}
