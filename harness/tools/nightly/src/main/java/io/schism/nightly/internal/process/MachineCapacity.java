package io.schism.nightly.internal.process;

import io.schism.core.spi.options.Jobs;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.DoubleSupplier;

/**
 * What limits the runs that share this machine.
 *
 * @param pressure see {@link Jobs#pressure}
 * @param stagger the least time between two starts, in which the load of the first begins to show
 * @param clock dates the samples of the pressure
 */
public record MachineCapacity(Jobs jobs, DoubleSupplier pressure, Duration stagger, InstantSource clock) {
    /** One cluster at a time. */
    public static final MachineCapacity SINGLE = of(new Jobs(1, 1));

    /** Returns the capacity of this machine, up to a number of jobs. */
    public static MachineCapacity of(Jobs jobs) {
        return new MachineCapacity(jobs, Jobs::pressure, Duration.ofSeconds(5), InstantSource.system());
    }
}
