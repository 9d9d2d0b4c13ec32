package io.schism.tune.internal.observation;

import io.schism.api.system.timeouts.TimeoutModel.MetricNames;
import io.schism.tune.internal.input.MetricsFile;
import io.schism.tune.internal.input.MetricsFile.Series;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.DoublePredicate;
import java.util.stream.Collectors;

/**
 * The samples of one member, from any number of overlapping sources. As in Prometheus, a counter that decreases has
 * restarted from zero. So has every counter of a process that is known to be new. Times are seconds since the epoch.
 */
final class MemberSamples {
    /** The first probes of a peer include the time that it took to start. */
    private static final int MIN_PROBES = 10;

    private record Key(String name, String peer, double bound) {}

    private final MetricNames names;
    private final Map<Key, NavigableMap<Double, Double>> series = new HashMap<>();
    private final NavigableMap<Double, Double> starts;
    private final NavigableSet<Double> times = new TreeSet<>();
    /** The time of the first sample after each restart. */
    private final NavigableSet<Double> restarts = new TreeSet<>();
    /** Whether all samples of the first process are from one page, or from copies of it. */
    private final boolean sinceStart;

    private final boolean hasLogSyncs;

    MemberSamples(List<Series> all, MetricNames names) {
        this.names = names;
        for (Series each : all) {
            double bound =
                    MetricsFile.number(each.labels().getOrDefault("le", "0")).orElse(0);
            NavigableMap<Double, Double> values = series.computeIfAbsent(
                    new Key(each.name(), memberLabel(each, names), bound), key -> new TreeMap<>());
            each.values().forEach((time, value) -> values.merge(time, value, Math::max));
            if (each.name().equals(names.logSync() + "_bucket")) {
                times.addAll(each.values().keySet());
            }
        }
        hasLogSyncs = !times.isEmpty();
        if (!hasLogSyncs) {
            all.forEach(each -> times.addAll(each.values().keySet()));
        }
        starts = values(new Key(MetricsFile.START_TIME, "", 0));
        NavigableMap<Double, Double> clock =
                starts.isEmpty() ? values(new Key(names.logSync() + "_bucket", "", Double.POSITIVE_INFINITY)) : starts;
        clock.forEach((time, value) -> {
            Map.Entry<Double, Double> before = clock.lowerEntry(time);
            // The start time of one process can shift by a second when the clock is adjusted.
            if (before != null && (starts.isEmpty() ? value < before.getValue() : value > before.getValue() + 1.01)) {
                restarts.add(time);
            }
        });
        double firstRestart = restarts.isEmpty() || starts.isEmpty() ? Double.POSITIVE_INFINITY : restarts.first();
        sinceStart = all.get(0).page().isPresent()
                && series.values().stream()
                        .allMatch(values ->
                                Set.copyOf(values.headMap(firstRestart).values())
                                                .size()
                                        <= 1);
    }

    /** Returns the ID of the member that a series is about, or an empty string. */
    static String memberLabel(Series series, MetricNames names) {
        return names.memberLabels().stream()
                .map(label -> series.labels().getOrDefault(label, ""))
                .collect(Collectors.joining());
    }

    ClusterMetrics.Member observe(String name) {
        Optional<String> lacking = hasLogSyncs
                ? Optional.of(MetricsFile.START_TIME).filter(any -> sinceStart && starts.isEmpty())
                : Optional.of(names.logSync() + "_bucket");
        double from = Math.min(
                times.first(),
                sinceStart && !starts.isEmpty() ? starts.firstEntry().getValue() : times.first());
        double seconds = times.last() - from;
        for (double restart : restarts) {
            // Nothing is known from the last sample of one process to the start of the next.
            double last = Objects.requireNonNullElse(times.lower(restart), restart);
            seconds -= Math.max(0, starts.getOrDefault(restart, last) - last);
        }
        Set<String> peers = peers(names.peerRoundTrip() + "_bucket", value -> true);
        int known = peers(names.knownMembers(), value -> value > 0).size();
        int size = known > 0 || peers.isEmpty() ? known : peers.size() + 1;
        // The last estimate for a dead peer is recorded over and over.
        peers.removeAll(peers(names.activePeers(), value -> value == 0));
        return new ClusterMetrics.Member(
                name,
                new Period(Instant.EPOCH.plus(duration(from)), Instant.EPOCH.plus(duration(times.last()))),
                lacking.isPresent() ? Duration.ZERO : duration(seconds),
                restarts.size(),
                histogram(names.logSync(), ""),
                histogram(names.databaseCommit(), ""),
                peers.stream().flatMap(peer -> roundTrip(peer).stream()).max(Comparator.naturalOrder()),
                Optional.of(size).filter(members -> members > 0),
                counter(names.leaderChanges(), 1),
                counter(names.lateHeartbeats(), 0),
                peers(names.hasLeader(), value -> true).isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                peers(names.hasLeader(), value -> value == 0).isEmpty()),
                lacking);
    }

    /**
     * Returns the median of the faster half of the probes, because the other half may include connection setup. Skips
     * the first bucket, which holds the zeros that are recorded until a peer responds.
     */
    private Optional<Duration> roundTrip(String peer) {
        List<Histogram.Bucket> buckets = histogram(names.peerRoundTrip(), peer).buckets();
        Histogram probes = new Histogram(buckets.stream().skip(1).toList());
        return probes.count() < MIN_PROBES ? Optional.empty() : probes.percentile(25);
    }

    /** Returns the members whose series of this name still exists, and ends with a matching value. */
    private Set<String> peers(String name, DoublePredicate matches) {
        return series.keySet().stream()
                .filter(key ->
                        key.name.equals(name) && restarts.higher(values(key).lastKey()) == null)
                .filter(key -> matches.test(values(key).lastEntry().getValue()))
                .map(Key::peer)
                .collect(Collectors.toCollection(HashSet::new));
    }

    private Histogram histogram(String name, String peer) {
        SortedMap<Double, Double> cumulative = new TreeMap<>();
        series.forEach((key, values) -> {
            if (key.name.equals(name + "_bucket") && key.peer.equals(peer) && key.bound > 0) {
                cumulative.put(key.bound, increase(values, 0));
            }
        });
        return Histogram.of(cumulative);
    }

    private Optional<Long> counter(String name, int initial) {
        return Optional.ofNullable(series.get(new Key(name, "", 0)))
                .map(values -> Math.round(increase(values, initial)));
    }

    /** Returns the increase of a counter, without the {@code initial} events that every process counts. */
    private double increase(NavigableMap<Double, Double> values, int initial) {
        Map.Entry<Double, Double> before = values.firstEntry();
        double increase = sinceStart ? Math.max(0, before.getValue() - initial) : 0;
        for (Map.Entry<Double, Double> sample : values.entrySet()) {
            boolean reset = sample.getValue() < before.getValue()
                    || !restarts.subSet(before.getKey(), false, sample.getKey(), true)
                            .isEmpty();
            increase += Math.max(initial, sample.getValue()) - Math.max(initial, reset ? 0 : before.getValue());
            before = sample;
        }
        return increase;
    }

    private NavigableMap<Double, Double> values(Key key) {
        return series.getOrDefault(key, Collections.emptyNavigableMap());
    }

    private static Duration duration(double seconds) {
        return Duration.ofMillis(Math.max(0, Math.round(seconds * 1e3)));
    }
}
