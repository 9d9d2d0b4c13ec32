package io.schism.lockstep.spi.process;

import io.schism.lockstep.spi.process.Preemption.Arrival;
import io.schism.lockstep.spi.process.Preemption.Stop;
import io.schism.lockstep.spi.process.Preemption.Trap;
import java.util.List;

/**
 * Maps the sites of one Go program to those with the same names in another. An edit can renumber them, or move one out
 * of a critical section, so two are the same place only if their {@linkplain Arrival#context contexts} are equal too.
 */
public final class GoSiteMapping implements SiteMapping {
    @Override
    public Trap translate(String site, int skip) {
        return new Trap(site, skip);
    }

    @Override
    public Trap translate(Stop stop) {
        return translate(stop.name(), stop.skip());
    }

    @Override
    public boolean isSamePlace(Arrival inSource, Arrival inTarget) {
        return inSource.site().equals(inTarget.site())
                && inSource.context().equals(inTarget.context())
                && callersOf(inSource).equals(callersOf(inTarget));
    }

    private static List<String> callersOf(Arrival arrival) {
        return arrival.stack().stream()
                .skip(1)
                .limit(COMPARED_CALLERS)
                .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                .toList();
    }
}
