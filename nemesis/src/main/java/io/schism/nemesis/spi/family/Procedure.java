package io.schism.nemesis.spi.family;

import io.schism.nemesis.ActiveFault;
import java.time.Duration;

/**
 * An injected fault whose steps take as long as the cluster needs, such as a rolling upgrade. The nemesis has them
 * carried out first, even past the end of the workload. Only then does it verify the fault, and start its hold time.
 */
public interface Procedure extends ActiveFault {
    /** What a procedure knows of its run. Thread-safe. */
    interface Surroundings {
        /** Returns the nanoseconds since the start of the run. */
        long now();

        /** Returns for how long no other fault has been active. */
        Duration undisturbedFor();

        /** Returns whether the other faults are being healed for the last time. */
        boolean ending();
    }

    /**
     * Blocks until the steps are done or given up. Called once. Once the run is ending, that must take no longer than
     * the fault's {@link io.schism.nemesis.Fault#extraTimeout}.
     *
     * @throws io.schism.nemesis.FaultException if the harness fails in a step; the fault is still verified and healed
     */
    void carryOut(Surroundings run);
}
