package io.schism.lockstep.spi.process;

import io.schism.lockstep.spi.process.Preemption.Arrival;
import io.schism.lockstep.spi.process.Preemption.Stop;
import io.schism.lockstep.spi.process.Preemption.Trap;
import java.util.List;

/**
 * Maps a stop in one state machine to the start of the same callback in another. To a Raft library, a thread that has
 * parked in the application is a slow callback, which can expose the library's own races. Immutable.
 */
public final class CallbackMapping implements SiteMapping {
    private final List<String> stateMachineClasses;

    /** Creates a mapping from the state machine whose class names have these prefixes. */
    public CallbackMapping(List<String> stateMachineClasses) {
        this.stateMachineClasses = List.copyOf(stateMachineClasses);
    }

    @Override
    public Trap translate(String site, int skip) {
        return new Trap(site, skip);
    }

    @Override
    public Trap translate(Stop stop) {
        String callback = stop.arrival().stack().stream()
                .filter(frame -> stateMachineClasses.stream().anyMatch(frame.getClassName()::startsWith))
                .reduce((inner, outer) -> outer)
                .orElseThrow()
                .getMethodName();
        return new Trap(SiteMarker.sitesIn(callback), 0, arrival -> true);
    }

    /** Returns false. The source may have done a part of its work, so a target that passes proves nothing. */
    @Override
    public boolean isSamePlace(Arrival inSource, Arrival inTarget) {
        return false;
    }
}
