package io.schism.lockstep.spi.process;

import io.schism.lockstep.spi.process.Preemption.Chooser;
import io.schism.lockstep.spi.process.Preemption.Stop;
import io.schism.lockstep.spi.process.Preemption.Trap;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parks the threads or goroutines of one process at sites, and keeps them parked across steps. Not thread-safe. */
public interface ThreadControl {
    /**
     * Sets a trap under the name that the schedule gives its site. Returns false if that name is already armed, or if
     * the process cannot park anything.
     */
    boolean arm(String name, Trap trap) throws IOException;

    /** Begins a step, in which a thread also parks at any site that the chooser accepts. */
    void beginStep(@Nullable Chooser chooser) throws IOException;

    /** Disarms a site and resumes its threads, or all if it is empty. Returns whether there were any. */
    boolean resume(String site) throws IOException;

    /** Returns the sites of the parked threads, oldest first. */
    List<String> parked();

    /** Returns the stops since the last call. */
    List<Stop> takeStops();
}
