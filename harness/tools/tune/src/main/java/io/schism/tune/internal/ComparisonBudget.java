package io.schism.tune.internal;

import static io.schism.tune.internal.Measurement.MIN_COMPARED;

import java.time.Duration;
import java.util.List;

/**
 * The time for the next setting of a comparison. Every setting first gets the failovers that a comparison needs, and
 * what remains is shared in proportion to the expected length of the trials. Immutable.
 *
 * @param left what remains of the whole budget
 * @param elections the election timeout of the next setting, followed by those of the later ones
 * @param stall the length of the injected stalls
 */
public record ComparisonBudget(Duration left, List<Duration> elections, Duration stall) {
    public ComparisonBudget {
        elections = List.copyOf(elections);
    }

    /** Returns the part of the budget for the next setting, unless it or a later one needs more. */
    public Duration share() {
        double total =
                elections.stream().mapToDouble(each -> Pace.weight(each, stall)).sum();
        return Duration.ofMillis(Math.round(left.toMillis() * Pace.weight(elections.getFirst(), stall) / total));
    }

    /**
     * Returns whether another failover may begin.
     *
     * @param failed whether the setting already fails a requirement, so that it will not be compared
     */
    boolean allowsMore(Pace pace, boolean failed) {
        if (pace.failovers() < MIN_COMPARED && !failed) {
            return pace.spent().compareTo(left) < 0;
        }
        Duration reserved = elections.stream()
                .skip(1)
                .map(later -> pace.timeFor(MIN_COMPARED, later))
                .reduce(Duration.ZERO, Duration::plus);
        return pace.spent().compareTo(share()) < 0
                && pace.spent().plus(pace.cycle()).plus(reserved).compareTo(left) <= 0;
    }
}
