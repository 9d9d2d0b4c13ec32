package io.schism.harness.timeouts;

import io.schism.harness.simulation.Outages.Way;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Many settings, simulated under the same conditions. Immutable. */
public record Grid(List<Forecast> settings) {
    private static final int[] STEPS = {50, 60, 80, 100, 120, 150, 200, 250, 300, 400};
    private static final Duration LONGEST = Duration.ofSeconds(50);
    private static final Duration SHORTEST_HEARTBEAT = Duration.ofMillis(5);

    /** Settings whose outages differ by less count as equal. */
    private static final double EQUAL = 1.05;

    public Grid {
        settings = List.copyOf(settings);
    }

    /**
     * The settings worth a look: from four round trips, below which nothing is gained, to well above what the round trip and the pause need. The
     * default is among them.
     */
    static List<Timeouts> candidates(Conditions conditions, Duration pause) {
        Duration roundTrip = conditions.roundTrip().plus(conditions.jitter());
        boolean ratis = conditions.system().equals("ratis");
        // In Ratis a follower waits at least two heartbeats, so long heartbeats are what rides out a pause.
        Duration patient = pause.multipliedBy(ratis ? 4 : 3);
        Duration most = max(Duration.ofMillis(600), max(roundTrip.multipliedBy(10), patient));
        int[] percents = ratis ? new int[] {10, 20, 30, 40} : new int[] {5, 10, 20};
        List<Timeouts> candidates = new ArrayList<>();
        for (Duration election : elections(max(roundTrip.multipliedBy(4), Duration.ofMillis(50)), most)) {
            for (int percent : percents) {
                Duration heartbeat = Duration.ofMillis(election.toMillis() * percent / 100);
                if (heartbeat.compareTo(SHORTEST_HEARTBEAT) >= 0) {
                    candidates.add(new Timeouts(heartbeat, election));
                }
            }
        }
        if (!candidates.contains(conditions.usual())) {
            candidates.add(conditions.usual());
        }
        return candidates;
    }

    /**
     * Returns the longest pause for which a search can recommend a setting, if the given pause exceeds it. Simulates only
     * the longest election timeout, and only for a pause that needs it.
     */
    public static Optional<Duration> exceededPauseLimit(Conditions conditions, Duration pause, Way way, long seed) {
        return candidates(conditions, pause).stream()
                .filter(each -> each.election().equals(LONGEST))
                .map(each -> Forecast.of(conditions, each, way, conditions.sync(), seed))
                .map(each -> each.riddenOut().multipliedBy(10).dividedBy(11))
                .max(Comparator.naturalOrder())
                .filter(limit -> pause.compareTo(limit) > 0);
    }

    private static List<Duration> elections(Duration least, Duration most) {
        List<Duration> elections = new ArrayList<>();
        for (long unit = 1; ; unit *= 10) {
            for (int step : STEPS) {
                Duration election = Duration.ofMillis(step * unit);
                if (election.compareTo(most) > 0 || election.compareTo(LONGEST) > 0) {
                    return elections;
                }
                if (election.compareTo(least) >= 0) {
                    elections.add(election);
                }
            }
        }
    }

    /**
     * The setting with the shortest outage among those that ride out a pause this long; of nearly equal ones that with the fewest heartbeats.
     * Empty when none does.
     */
    public Optional<Forecast> best(Duration pause) {
        List<Forecast> able = settings.stream()
                .filter(each -> each.works() && each.riddenOut().compareTo(pause) >= 0)
                .toList();
        Optional<Forecast> fastest = able.stream().min(Comparator.comparing(Forecast::median));
        return fastest.flatMap(first -> able.stream()
                .filter(each -> each.median().toNanos() <= first.median().toNanos() * EQUAL)
                .max(Comparator.comparing((Forecast each) -> each.timeouts().heartbeat())
                        .thenComparing(Forecast::riddenOut)));
    }

    /**
     * The setting to recommend: the {@link #best} that rides out pauses a tenth longer than this. The simulation is that exact at best, and no real pause
     * keeps to its limit.
     */
    public Optional<Forecast> recommended(Duration pause) {
        return best(pause.multipliedBy(11).dividedBy(10));
    }

    /** A setting as it was simulated; empty when it was not. */
    public Optional<Forecast> at(Timeouts timeouts) {
        return settings.stream()
                .filter(each -> each.timeouts().equals(timeouts))
                .findFirst();
    }

    /** The best setting that rides out clearly longer pauses: the way out when a real machine needs more than the simulation said. */
    public Optional<Forecast> safer(Forecast than) {
        return best(than.riddenOut().multipliedBy(5).dividedBy(4));
    }

    /** The best setting that is clearly faster, and rides out only shorter pauses: what patience costs. */
    public Optional<Forecast> faster(Forecast than) {
        return best(than.riddenOut().dividedBy(2)).filter(each -> each.median().compareTo(than.median()) < 0);
    }

    /** The settings that no other beats both in the outage and in the pause ridden out (Pareto front), fastest first. */
    public List<Forecast> front() {
        List<Forecast> front = new ArrayList<>();
        Duration longest = Duration.ZERO;
        for (Forecast each : settings.stream()
                .filter(Forecast::works)
                .sorted(Comparator.comparing(Forecast::median)
                        .thenComparing(Comparator.comparing(Forecast::riddenOut).reversed()))
                .toList()) {
            if (each.riddenOut().compareTo(longest) > 0) {
                front.add(each);
                longest = each.riddenOut();
            }
        }
        return front;
    }

    static Duration max(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
