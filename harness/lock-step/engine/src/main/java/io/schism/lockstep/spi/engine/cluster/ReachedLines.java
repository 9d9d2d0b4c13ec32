package io.schism.lockstep.spi.engine.cluster;

import java.util.Map;
import java.util.Set;

/**
 * The lines of a change that ran in an episode, by their ids. Immutable.
 *
 * @param firstSteps the number of the step by which each had run, or 0 for the setup
 * @param inInitializers those that ran within static initializers, which a class loader runs only once
 */
public record ReachedLines(Map<Integer, Integer> firstSteps, Set<Integer> inInitializers) {
    public ReachedLines {
        firstSteps = Map.copyOf(firstSteps);
        inInitializers = Set.copyOf(inInitializers);
    }
}
