package io.schism.core.internal.load;

import io.schism.checkers.history.Operation;
import io.schism.workloads.FinalPhase;
import org.jspecify.annotations.Nullable;

/** Passes the operations of the main phase to a workload's {@link FinalPhase} as they are checked. Thread-safe. */
public final class FinalPhaseFeed {
    private final FinalPhase phase;
    private boolean ended;
    private @Nullable RuntimeException failure;

    public FinalPhaseFeed(FinalPhase phase) {
        this.phase = phase;
    }

    public synchronized void onOperation(Operation operation) {
        try {
            if (!ended && failure == null) {
                phase.accept(operation);
            }
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    /** Ends the main phase and returns the final one. Rethrows any exception of the workload. */
    public synchronized FinalPhase end() {
        ended = true;
        if (failure != null) {
            throw failure;
        }
        return phase;
    }
}
