package io.schism.workloads.internal.store;

import java.util.EnumSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * The features that one phase of a run leaves out. Some features suppress the states that others need: deletes, for
 * example, keep versions low. See Groce et al., "Swarm Testing", ISSTA 2012.
 *
 * <p>The seed leaves out each feature from one run in eight, as in the paper. Runs of a cluster are few and long, so it
 * also leaves out each from one phase in every four. The first two phases have all features. Immutable.
 */
record Swarm(long phase, Set<Trait> omitted) {
    static final Swarm ALL = new Swarm(0, Set.of());

    private static final long PHASE_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final int COMPLETE_PHASES = 2;
    private static final int CYCLE = 4;
    private static final int RUN_CYCLE = 8;

    /** A feature of the load that a phase may leave out. */
    enum Trait {
        DELETES,
        TRANSACTIONS,
        LEASED_PUTS,
        HOT_KEYS,
        SLOW_WATCHES,
        COMPACTIONS,
        BURSTS
    }

    /** Returns the phase at a time since the start of the run, in nanoseconds. */
    Swarm at(long seed, long time) {
        long current = Math.max(0, time / PHASE_NANOS - COMPLETE_PHASES + 1);
        if (current == phase) {
            return this;
        }
        SplittableRandom random = new SplittableRandom(new SplittableRandom(seed).nextLong() + (current - 1) / CYCLE);
        SplittableRandom ofRun = new SplittableRandom(seed).split();
        Set<Trait> traits = EnumSet.noneOf(Trait.class);
        for (Trait trait : Trait.values()) {
            boolean wholeRun = ofRun.nextInt(RUN_CYCLE) == 0;
            if (random.nextInt(CYCLE) == (current - 1) % CYCLE || wholeRun) {
                traits.add(trait);
            }
        }
        return new Swarm(current, traits);
    }

    boolean has(Trait trait) {
        return !omitted.contains(trait);
    }
}
