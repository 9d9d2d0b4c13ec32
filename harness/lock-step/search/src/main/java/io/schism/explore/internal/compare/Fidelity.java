package io.schism.explore.internal.compare;

import io.schism.explore.internal.search.RandomSearch.Hit;

/** How closely the reference must repeat a failing schedule for its replay to count as a trial. */
enum Fidelity {
    /** It takes every step, and parks its threads at the same places. */
    SAME_PARKS,

    /** It takes every step. A change of synchronization may have added the place at which a thread is parked. */
    SAME_STEPS;

    /** Returns the fidelity that the trials of a schedule need, given its first replay on the reference. */
    static Fidelity requiredOf(Reference reference, Reference.ReferenceReplay first, Hit hit) {
        boolean onlyParksDiffer = first.tookSteps(hit) && !first.followed(hit);
        return onlyParksDiffer && reference.synchronizesDifferently() ? SAME_STEPS : SAME_PARKS;
    }

    boolean isMetBy(Reference.ReferenceReplay replay, Hit hit) {
        return this == SAME_PARKS ? replay.followed(hit) : replay.tookSteps(hit);
    }
}
