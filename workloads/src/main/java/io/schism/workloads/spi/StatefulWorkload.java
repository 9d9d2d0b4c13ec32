package io.schism.workloads.spi;

import io.schism.workloads.Workload;
import java.util.Optional;

/** A workload whose generators and clients share state, so that each run needs an instance of its own. */
public interface StatefulWorkload extends Workload, AutoCloseable {
    /** Returns the instance for one run. It holds no resources until a client is opened. */
    StatefulWorkload newRun();

    /**
     * Releases the resources of the run.
     *
     * @throws io.schism.checkers.UsageException if the user's code failed during the run
     */
    @Override
    void close();

    /**
     * Returns why the workload could not generate all of its load, which makes the run unknown. Called after closing.
     */
    Optional<String> problem();
}
