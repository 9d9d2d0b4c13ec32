package io.schism.explore.internal.compare;

import io.schism.explore.internal.search.EpisodeSource;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * An episode near a failing one: it starts with most of its steps, and continues at random. Immutable.
 *
 * @param nodeSeed varies the nodes' random numbers
 * @param continuationSeed determines the steps after the prefix
 */
record Mutation(List<ScheduleStep> prefix, int nodeSeed, long continuationSeed) {
    /** How many attempts keep all steps, and vary only the nodes' timeouts. They are the most likely to fail. */
    private static final int UNCHANGED = 2;

    /**
     * Draws a prefix, more often a long one. Half of the mutations move a step, and half vary the nodes' timeouts.
     *
     * @param attempt the number of earlier mutations of this failure
     */
    static Mutation of(Hit hit, int attempt, RandomGenerator random) {
        List<ScheduleStep> steps =
                Variants.withExplicitElections(hit.steps(), hit.episode().causes());
        if (attempt < UNCHANGED) {
            return new Mutation(steps, attempt, random.nextLong());
        }
        int dropped = random.nextInt(1 + random.nextInt(steps.size() + 1));
        List<ScheduleStep> prefix = new ArrayList<>(steps.subList(0, steps.size() - dropped));
        if (!prefix.isEmpty() && random.nextBoolean()) {
            ScheduleStep moved = prefix.remove(random.nextInt(prefix.size()));
            prefix.add(random.nextInt(prefix.size() + 1), moved);
        }
        return new Mutation(
                List.copyOf(prefix), random.nextBoolean() ? 0 : random.nextInt(1, Short.MAX_VALUE), random.nextLong());
    }

    /**
     * Plays this episode on the reference, and returns whether that took all steps of the prefix and neither crashed
     * nor stalled.
     *
     * @param original the failing episode
     */
    boolean isFollowedBy(Reference reference, Episode original, EpisodeSource source, Cutoff deadline)
            throws IOException {
        ReplayScript script = script(source);
        return reference
                .run(original, script, deadline)
                .filter(played -> played.conclusive()
                        && script.appliedThrough(prefix.size())
                        && played.parkedLike(original, prefix.size()))
                .filter(played ->
                        played.failures().stream().map(Failure::anomaly).noneMatch(Reference.ReferenceReplay::halts))
                .isPresent();
    }

    /** Returns a new script of this episode. */
    ReplayScript script(EpisodeSource source) {
        return ReplayScript.continued(prefix, nodeSeed, source.continuation(continuationSeed));
    }
}
