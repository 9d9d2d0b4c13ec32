package io.schism.nemesis.spi.plan;

import io.schism.base.spi.input.Durations;
import java.time.Duration;
import java.util.Optional;

/**
 * Stretches generated faults for a system that detects failures slowly. The built-in timings assume an election timeout
 * of 1 s, and a fault that ends before the timeout causes no election. Explicit plans are never stretched.
 *
 * @param factor how much longer faults and the gaps between them last; at least 1
 * @param wanted the factor that the election timeout calls for, which a short run may not have room for
 */
public record TimeScale(double factor, double wanted) {
    /** Leaves the built-in timings unchanged. */
    public static final TimeScale NONE = new TimeScale(1, 1);

    private static final Duration ASSUMED_ELECTION_TIMEOUT = Duration.ofSeconds(1);

    /** The shortest run that fits a few faults with the built-in timings. */
    private static final Duration SHORTEST_RUN = Duration.ofSeconds(10);

    /** Returns the scale for an election timeout, reduced as far as needed for a few faults to fit into the run. */
    public static TimeScale of(Duration electionTimeout, Duration timeLimit) {
        double wanted = Math.max(1, (double) electionTimeout.toMillis() / ASSUMED_ELECTION_TIMEOUT.toMillis());
        return new TimeScale(Math.min(wanted, room(timeLimit)), wanted);
    }

    /** Returns a copy with at least the given factor, as far as a few faults still fit into the run. */
    public TimeScale atLeast(int least, Duration timeLimit) {
        return new TimeScale(Math.max(factor, Math.min(least, room(timeLimit))), wanted);
    }

    private static double room(Duration timeLimit) {
        return Math.max(1, (double) timeLimit.toMillis() / SHORTEST_RUN.toMillis());
    }

    /** Returns the stretched duration, in whole milliseconds. */
    public Duration apply(Duration duration) {
        return Duration.ofMillis(Math.round(duration.toMillis() * factor));
    }

    /** Returns a one-line warning if the run is too short for faults that outlast the election timeout. */
    public Optional<String> warning() {
        if (factor >= wanted) {
            return Optional.empty();
        }
        TimeScale full = new TimeScale(wanted, wanted);
        return Optional.of("faults may end before the election timeout of "
                + Durations.format(full.apply(ASSUMED_ELECTION_TIMEOUT))
                + "; shorten that timeout, or use --time-limit "
                + Durations.format(full.apply(SHORTEST_RUN)) + " or more");
    }
}
