package io.schism.nemesis;

import io.schism.nemesis.control.ProbeResults;
import java.time.Duration;
import java.util.Optional;

/**
 * A failure that can be injected into a cluster. Injection returns the handle that verifies and heals the fault, which
 * keeps the code for injecting and healing in one place. Each instance is injected once and is not thread-safe.
 */
public interface Fault {
    /** Returns the display name, including the targets: {@code pause n3}, {@code partition n1,n2 | n3,n4,n5}. */
    String name();

    /** Returns the nodes and links that this fault affects. Available before injection. */
    Impact impact();

    /** Returns why the targets may stop from the start of the injection until healing ends. Empty by default. */
    default Optional<Hazard> hazard() {
        return Optional.empty();
    }

    /**
     * Returns whether the fault has no effect on targets that another fault has taken down, so that the nemesis must
     * choose others. True by default.
     */
    default boolean maskable() {
        return true;
    }

    /** Probes the links that the fault is about to impair, as a baseline for the fault log. Has no side effects. */
    default Optional<ProbeResults> probeBefore() {
        return Optional.empty();
    }

    /**
     * Returns extra time for injecting and for each healing attempt, for faults that block, as on a cluster restart.
     */
    default Duration extraTimeout() {
        return Duration.ZERO;
    }

    /**
     * Injects the fault.
     *
     * @return the handle that verifies and heals it
     * @throws FaultException if the injection failed; any partial effect has been rolled back
     */
    ActiveFault inject();

    /**
     * Returns whether the fault's effect can show some time after its injection, so that the nemesis keeps measuring
     * one that has shown none. True by default.
     */
    default boolean takesEffectLate() {
        return true;
    }
}
