package io.schism.lockstep.spi.engine.episode;

import io.schism.lockstep.spi.engine.cluster.MemberTransitions;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.schedule.StepKind;
import java.util.Map;

/**
 * What an {@link Episode} exercised, and which of its checks reached no verdict.
 *
 * @param steps the number of steps of each kind, including those within {@code heal}
 * @param elections the number of elections that produced a leader, after the first
 * @param firstRequests how often each occurred
 * @param served how many requests succeeded that a step such as {@link StepKind#SERVE} required
 * @param tolerated how often each tolerance was used, without those that were not
 */
public record EpisodeCounts(
        Map<StepKind, Long> steps,
        int elections,
        Map<MemberTransitions.FirstRequest, Long> firstRequests,
        int served,
        Map<Tolerance, Long> tolerated) {
    /** Returns how often a tolerance was used. */
    public long of(Tolerance tolerance) {
        return tolerated.getOrDefault(tolerance, 0L);
    }
}
