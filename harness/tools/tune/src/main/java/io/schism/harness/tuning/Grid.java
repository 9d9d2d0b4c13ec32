package io.schism.harness.tuning;

import io.schism.harness.simulation.Outages.Way;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The simulated results of all candidate settings (pairs of heartbeat interval and election timeout) under the same
 * conditions. Immutable.
 */
public record Grid(List<Forecast> settings) {
    private static final int[] STEPS = {50, 60, 80, 100, 120, 150, 200, 250, 300, 400};
    private static final Duration MAX_ELECTION_TIMEOUT = Duration.ofSeconds(50);
    private static final Duration MIN_HEARTBEAT = Duration.ofMillis(5);

    /** Two failover times count as equal if they differ by less than this factor. */
    private static final double TIE_RATIO = 1.05;

    public Grid {
        settings = List.copyOf(settings);
    }

    /**
     * Returns the settings to simulate: the system's default, and election timeouts that range from four round-trip
     * times to well above the minimum that the network latency and the leader pause require.
     */
    static List<Timeouts> candidates(Conditions conditions, Duration pause) {
        Duration roundTrip = conditions.roundTrip().plus(conditions.jitter());
        boolean ratis = conditions.system().equals("ratis");
        // A Ratis follower waits at least two heartbeat intervals, so tolerating a pause needs a long interval.
        Duration pauseBound = pause.multipliedBy(ratis ? 4 : 3);
        Duration upperBound = max(Duration.ofMillis(600), max(roundTrip.multipliedBy(10), pauseBound));
        int[] percents = ratis ? new int[] {10, 20, 30, 40} : new int[] {5, 10, 20};
        List<Timeouts> candidates = new ArrayList<>();
        for (Duration election : elections(max(roundTrip.multipliedBy(4), Duration.ofMillis(50)), upperBound)) {
            for (int percent : percents) {
                Duration heartbeat = Duration.ofMillis(election.toMillis() * percent / 100);
                if (heartbeat.compareTo(MIN_HEARTBEAT) >= 0) {
                    candidates.add(new Timeouts(heartbeat, election));
                }
            }
        }
        if (!candidates.contains(conditions.defaultTimeouts())) {
            candidates.add(conditions.defaultTimeouts());
        }
        return candidates;
    }

    /**
     * Checks whether the leader pause is too long for every candidate setting. If so, returns the longest pause that a
     * candidate tolerates with a 10% margin; otherwise empty. Simulates only the maximum election timeout, and only if
     * the pause is long enough to make that timeout a candidate.
     */
    public static Optional<Duration> exceededPauseLimit(Conditions conditions, Duration pause, Way way, long seed) {
        return candidates(conditions, pause).stream()
                .filter(each -> each.election().equals(MAX_ELECTION_TIMEOUT))
                .map(each -> Forecast.of(conditions, each, way, conditions.sync(), seed))
                .map(each -> each.toleratedPause().multipliedBy(10).dividedBy(11))
                .max(Comparator.naturalOrder())
                .filter(limit -> pause.compareTo(limit) > 0);
    }

    private static List<Duration> elections(Duration lowerBound, Duration upperBound) {
        List<Duration> elections = new ArrayList<>();
        for (long unit = 1; ; unit *= 10) {
            for (int step : STEPS) {
                Duration election = Duration.ofMillis(step * unit);
                if (election.compareTo(upperBound) > 0 || election.compareTo(MAX_ELECTION_TIMEOUT) > 0) {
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

    /** Returns the {@link #best} setting for a pause 10% longer, as a margin for simulation error and real variance. */
    public Optional<Forecast> recommended(Duration pause) {
        return best(pause.multipliedBy(11).dividedBy(10));
    }

    /** Returns the forecast for a setting; empty if it was not simulated. */
    public Optional<Forecast> at(Timeouts timeouts) {
        return settings.stream()
                .filter(each -> each.timeouts().equals(timeouts))
                .findFirst();
    }

    /**
     * Returns the best setting that tolerates 25% longer pauses than the baseline, as a fallback if the baseline fails
     * on the real cluster.
     */
    public Optional<Forecast> safer(Forecast baseline) {
        return best(baseline.toleratedPause().multipliedBy(5).dividedBy(4));
    }

    /**
     * Returns the best setting that tolerates leader pauses half as long as the baseline does, if it fails over faster
     * than the baseline.
     */
    public Optional<Forecast> faster(Forecast baseline) {
        return best(baseline.toleratedPause().dividedBy(2))
                .filter(each -> each.median().compareTo(baseline.median()) < 0);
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
}
