package io.schism.explore.internal.search;

import io.schism.explore.internal.policy.LockStepScenario;
import io.schism.lockstep.spi.change.SourceFunction;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Proposes episodes in place of random ones, based on the earlier episodes of a search. The search calls it on one
 * thread, and in an order that depends only on the seed.
 */
public interface SearchGuide {
    /**
     * The start of an episode, which continues at random. Immutable.
     *
     * @param prefix its first steps; if there are none, the episode has the usual length
     * @param scenario the scenario to play instead of random steps, if any
     * @param disruptions whether to add random faults between the stages of that scenario
     */
    record Proposal(
            ClusterShape shape, List<ScheduleStep> prefix, Optional<LockStepScenario> scenario, boolean disruptions) {
        /** Creates a proposal that continues with random steps. */
        public Proposal(ClusterShape shape, List<ScheduleStep> prefix) {
            this(shape, prefix, Optional.empty(), false);
        }
    }

    /** Returns how many episodes it proposes at the start of a search, before any random one. */
    default int openingLength() {
        return 0;
    }

    /** Receives the changed functions, before the first episode of a comparison. */
    default void aimAt(Set<SourceFunction> changed, boolean altersSynchronization) {}

    /** Receives the next episode of the search, with the proposal of any guide that it came from. */
    void observe(Episode episode, Optional<Proposal> origin);

    /**
     * Returns an episode to run instead of a random one, if any.
     *
     * @param drawn the cluster of the random episode
     * @param others draws further clusters
     */
    Optional<Proposal> propose(ClusterShape drawn, Supplier<ClusterShape> others, RandomGenerator random);
}
