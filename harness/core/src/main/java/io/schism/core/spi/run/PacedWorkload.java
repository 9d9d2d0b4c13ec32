package io.schism.core.spi.run;

import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.spi.DerivedWorkload;

/** Sends the operations of another workload on its own schedule. A run tries the operations of the original first. */
public interface PacedWorkload extends DerivedWorkload {
    /** Returns the generator of the main phase, given the operations of the original that have not been sent yet. */
    Generator pace(Generator operations, WorkloadOptions options);

    @Override
    default Generator generator(WorkloadOptions options) {
        return pace(original().generator(options), options);
    }

    @Override
    default Generator pacedGenerator(WorkloadOptions options) {
        return generator(options);
    }
}
