package io.schism.tune.internal;

import io.schism.api.system.timeouts.Timeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The simulated results of all candidate settings (pairs of heartbeat interval and election timeout) under the same
 * conditions. Immutable.
 */
public record Grid(List<Forecast> settings) {
    private static final int[] STEPS = {50, 60, 80, 100, 120, 150, 200, 250, 300, 400};
    private static final Duration MIN_HEARTBEAT = Duration.ofMillis(5);

    /** Two failover times count as equal if they differ by less than this factor. */
    static final double TIE_RATIO = 1.05;

    public Grid {
        settings = List.copyOf(settings);
    }

    /**
     * Returns the settings to simulate: the current one, the system's default, and election timeouts from well below
     * to well above the minimum that the network latency and the leader pause require.
     *
     * @param maxOutage the limit on the failover time, which may call for still shorter timeouts
     */
    static List<Timeouts> candidates(
            Conditions conditions, Duration pause, Timeouts current, Optional<Duration> maxOutage) {
        Duration roundTrip = conditions.meanRoundTrip();
        // A sleeping follower waits at least two heartbeat intervals, so tolerating a pause needs a long interval.
        boolean sleeping = conditions.followersSleep();
        Duration upperBound =
                max(Duration.ofMillis(600), max(roundTrip.multipliedBy(10), pause.multipliedBy(sleeping ? 4 : 3)));
        Duration shortest = min(
                min(pause, current.election()).dividedBy(3),
                maxOutage.orElse(upperBound).dividedBy(4));
        Duration lowerBound = max(max(roundTrip.multipliedBy(4), Duration.ofMillis(50)), shortest);
        int[] percents = sleeping ? new int[] {10, 20, 30, 40} : new int[] {5, 10, 20};
        Set<Timeouts> candidates = new LinkedHashSet<>();
        for (Duration election : elections(lowerBound, min(upperBound, conditions.maxTimeout()))) {
            for (int percent : percents) {
                Duration heartbeat = Duration.ofMillis(election.toMillis() * percent / 100);
                if (heartbeat.compareTo(MIN_HEARTBEAT) >= 0) {
                    candidates.add(new Timeouts(heartbeat, election));
                }
            }
        }
        if (!sleeping && upperBound.compareTo(conditions.maxTimeout()) > 0) {
            // The timeout cannot grow, but more frequent heartbeats let it tolerate a longer pause.
            candidates.add(new Timeouts(conditions.defaultTimeouts().heartbeat(), conditions.maxTimeout()));
        }
        candidates.addAll(List.of(conditions.defaultTimeouts(), current));
        return List.copyOf(candidates);
    }

    private static List<Duration> elections(Duration lowerBound, Duration upperBound) {
        List<Duration> elections = new ArrayList<>();
        for (long unit = 1; ; unit *= 10) {
            for (int step : STEPS) {
                Duration election = Duration.ofMillis(step * unit);
                if (election.compareTo(upperBound) > 0) {
                    return elections;
                }
                if (election.compareTo(lowerBound) >= 0) {
                    elections.add(election);
                }
            }
        }
    }

    /**
     * Returns the setting with the fastest failover that tolerates the leader pause, if any. Among settings with nearly
     * equal failover times, prefers the longest heartbeat interval.
     */
    public Optional<Forecast> best(Duration pause) {
        List<Forecast> eligible = settings.stream()
                .filter(each -> each.works() && each.toleratedPause().compareTo(pause) >= 0)
                .toList();
        Optional<Forecast> fastest = eligible.stream().min(Comparator.comparing(Forecast::median));
        return fastest.flatMap(first -> eligible.stream()
                .filter(each -> each.median().toNanos() <= first.median().toNanos() * TIE_RATIO)
                .max(Comparator.comparing((Forecast each) -> each.timeouts().heartbeat())
                        .thenComparing(Forecast::toleratedPause)));
    }

    /** Returns the settings that meet a condition. */
    public Grid filter(Predicate<Forecast> condition) {
        return new Grid(settings.stream().filter(condition).toList());
    }

    /** Returns the settings that meet a condition, or all if none does. */
    Grid prefer(Predicate<Forecast> condition) {
        Grid preferred = filter(condition);
        return preferred.settings.isEmpty() ? this : preferred;
    }

    /** Returns the longest leader pause that any setting tolerates. */
    Duration longestToleratedPause() {
        return settings.stream()
                .filter(Forecast::works)
                .map(Forecast::toleratedPause)
                .reduce(Duration.ZERO, Grid::max);
    }

    /** Returns the Pareto front of failover time and tolerated pause, fastest first. */
    public List<Forecast> paretoFront() {
        List<Forecast> paretoFront = new ArrayList<>();
        Duration longest = Duration.ZERO;
        for (Forecast each : settings.stream()
                .filter(Forecast::works)
                .sorted(Comparator.comparing(Forecast::median)
                        .thenComparing(
                                Comparator.comparing(Forecast::toleratedPause).reversed()))
                .toList()) {
            if (each.toleratedPause().compareTo(longest) > 0) {
                paretoFront.add(each);
                longest = each.toleratedPause();
            }
        }
        return paretoFront;
    }

    static Duration max(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    static Duration min(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }
}
