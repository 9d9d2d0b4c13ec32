package io.schism.harness.tuning;

import io.schism.harness.simulation.Stalls;
import io.schism.harness.system.timeouts.LogEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.commons.statistics.distribution.BinomialDistribution;

/**
 * The stalls that a cluster must live with, from its logs, its metrics or the user's assumptions. Immutable.
 *
 * @param stalls the classes of stalls with their rates; empty if no rate is known
 * @param observationTime the time in which a longer stall would have been seen, summed over the members; empty if the rates
 *     are hypothetical or unknown
 * @param lengths the lengths that occur, longest first; for a histogram, the upper bounds of its buckets
 * @param disk whether the longest stall is an fsync rather than a pause of the process
 * @param slowNode the node that has significantly more of the long stalls than the others
 * @param causedElections whether the logs show an election after a stall
 */
public record StallProfile(
        List<Stalls> stalls,
        Optional<Duration> observationTime,
        List<Duration> lengths,
        boolean disk,
        Optional<String> slowNode,
        boolean causedElections) {
    /** Shorter stalls are ordinary latency, and do not count as unavailability. */
    public static final Duration SHORTEST = Duration.ofMillis(100);

    /** The length above which an fsync is logged, and above which a stall counts as long. */
    public static final Duration LONG = Duration.ofSeconds(1);

    /** Logs that cover less time say nothing about rates. */
    private static final Duration MIN_SPAN = Duration.ofSeconds(30);

    private static final double SIGNIFICANCE = 0.01;

    /** Stalls of one node, or of whichever node leads if {@code node} is empty. */
    private record Seen(Optional<String> node, Duration shortest, Duration longest, long count, boolean disk) {}

    /** The stalls that one source recorded on {@code members} nodes within {@code span}. */
    private record Source(List<Seen> seen, int members, Duration span) {
        /** Returns the node with significantly more long stalls than chance explains (one-sided binomial test). */
        Optional<String> slowNode() {
            Map<String, Long> counts = new TreeMap<>();
            seen.stream()
                    .filter(each -> each.shortest.compareTo(LONG) >= 0)
                    .forEach(each -> each.node.ifPresent(node -> counts.merge(node, each.count, Long::sum)));
            int total = (int) Math.min(
                    1 << 30, counts.values().stream().mapToLong(Long::longValue).sum());
            return counts.entrySet().stream()
                    .filter(entry -> members > 1 && 2 * entry.getValue() > total)
                    .filter(entry -> members
                                    * BinomialDistribution.of(total, 1.0 / members)
                                            .survivalProbability((int) Math.min(total, entry.getValue()) - 1)
                            < SIGNIFICANCE)
                    .map(Map.Entry::getKey)
                    .findFirst();
        }

        /**
         * Returns the rates. The nodes are pooled unless one is {@linkplain #slowNode slow}, because in a small sample
         * some node has no stall by chance, and would keep the leadership forever in the simulation.
         */
        List<Stalls> rates(int nodes) {
            Optional<String> slow = slowNode();
            List<Stalls> rates = new ArrayList<>();
            for (Seen each : seen) {
                if (each.node.isEmpty() || slow.isEmpty()) {
                    rates.add(rate(each, OptionalInt.empty(), each.node.isEmpty() ? 1 : members));
                } else if (each.node.equals(slow)) {
                    rates.add(rate(each, OptionalInt.of(0), 1));
                } else {
                    IntStream.range(1, nodes).forEach(node -> rates.add(rate(each, OptionalInt.of(node), members - 1)));
                }
            }
            return rates;
        }

        private Stalls rate(Seen each, OptionalInt node, int pooled) {
            return new Stalls(node, each.shortest, each.longest, each.count, span.multipliedBy(pooled));
        }
    }

    public StallProfile {
        stalls = List.copyOf(stalls);
        lengths = lengths.stream().distinct().sorted(Comparator.reverseOrder()).toList();
    }

    /** Returns the profile of a leader pause whose frequency is unknown. */
    public static StallProfile ofPause(Duration pause) {
        return new StallProfile(List.of(), Optional.empty(), List.of(pause), false, Optional.empty(), false);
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
                false);
    }

    /**
     * Returns the profile of what a cluster recorded. Histograms supply the short stalls. Logs supply the long ones,
     * whose exact length they state, unless the histograms hold many more of them.
     *
     * @param nodes the size of the simulated cluster; members without data are assumed to be like the others
     */
    public static StallProfile observed(Optional<ClusterLogs> logs, Optional<ClusterMetrics> metrics, int nodes) {
        long loggedSyncs = logs.stream()
                .flatMap(log -> log.stalls().stream())
                .filter(stall -> stall.kind() == LogEvent.Stall.Kind.FSYNC)
                .count();
        long countedSyncs = metrics.stream()
                .flatMap(all -> all.members().stream())
                .mapToLong(member -> member.logSyncs().countAbove(LONG))
                .sum();
        boolean syncsFromLogs = logs.isPresent() && 2 * loggedSyncs >= countedSyncs;
        List<Source> sources = new ArrayList<>();
        logs.ifPresent(log -> sources.add(fromLogs(log, metrics.isPresent() ? LONG : SHORTEST, syncsFromLogs)));
        metrics.ifPresent(all -> sources.add(fromMetrics(all, !syncsFromLogs)));
        List<Source> timed = sources.stream()
                .filter(source -> source.span.compareTo(MIN_SPAN) >= 0)
                .toList();
        List<Seen> seen =
                sources.stream().flatMap(source -> source.seen.stream()).toList();
        return new StallProfile(
                timed.stream().flatMap(source -> source.rates(nodes).stream()).toList(),
                timed.stream()
                        .map(source -> source.span.multipliedBy(source.members))
                        .max(Comparator.naturalOrder()),
                seen.stream().map(Seen::longest).toList(),
                seen.stream()
                        .max(Comparator.comparing(Seen::longest))
                        .map(Seen::disk)
                        .orElse(false),
                sources.stream().flatMap(source -> source.slowNode().stream()).findFirst(),
                logs.filter(log -> !log.elections(ClusterLogs.Cause.PAUSE).isEmpty())
                        .isPresent());
    }

    private static Source fromLogs(ClusterLogs logs, Duration shortest, boolean withSyncs) {
        // Group stalls whose lengths differ by less than 5%, so that a long log yields few classes.
        Map<List<Object>, Seen> groups = new LinkedHashMap<>();
        for (ClusterLogs.Stall stall : logs.stalls()) {
            boolean disk = stall.kind() == LogEvent.Stall.Kind.FSYNC;
            if (stall.length().compareTo(shortest) < 0 || (disk && !withSyncs)) {
                continue;
            }
            Optional<String> node =
                    Optional.of(stall.node()).filter(name -> stall.kind() != LogEvent.Stall.Kind.LATE_HEARTBEAT);
            groups.merge(
                    List.of(
                            node,
                            disk,
                            Math.floor(Math.log((double) stall.length().toNanos()) / Math.log(1.05))),
                    new Seen(node, stall.length(), stall.length(), 1, disk),
                    (longer, next) -> new Seen(node, next.shortest, longer.longest, longer.count + 1, disk));
        }
        return new Source(List.copyOf(groups.values()), Math.max(1, logs.members()), logs.span());
    }

    private static Source fromMetrics(ClusterMetrics metrics, boolean withLong) {
        List<Seen> seen = new ArrayList<>();
        Duration total = Duration.ZERO;
        for (ClusterMetrics.Member member : metrics.members()) {
            total = total.plus(member.span());
            member.logSyncs().buckets().stream()
                    .filter(bucket -> bucket.count() > 0 && bucket.low().compareTo(SHORTEST) >= 0)
                    .filter(bucket -> withLong || bucket.low().compareTo(LONG) < 0)
                    .forEach(bucket -> seen.add(
                            new Seen(Optional.of(member.name()), bucket.low(), bucket.high(), bucket.count(), true)));
        }
        return new Source(
                seen,
                metrics.members().size(),
                total.dividedBy(metrics.members().size()));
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
