package io.schism.lockstep.spi.process;

import io.schism.lockstep.spi.process.Preemption.Arrival;
import io.schism.lockstep.spi.process.Preemption.Stop;
import io.schism.lockstep.spi.process.Preemption.Trap;

/** Maps the places at which the threads of a source have parked to a target that runs other code. Thread-safe. */
public sealed interface SiteMapping permits SiteAlignment, CallbackMapping {
    /** Translates a site at which no thread of the source is known to have parked. */
    Trap translate(String site, int skip);

    /** Translates a stop of the source. If the target lacks that place, returns the nearest one that it has. */
    Trap translate(Stop stop);

    /** Returns whether two threads are at the same instruction, and got there through the same calls. */
    boolean isSamePlace(Arrival inSource, Arrival inTarget);
}
