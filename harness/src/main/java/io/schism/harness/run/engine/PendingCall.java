package io.schism.harness.run.engine;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.workloads.client.Outcome;
import org.jspecify.annotations.Nullable;

/** An operation that has been invoked but has not completed. The engine creates it and a worker sets its outcome. */
final class PendingCall {
    final Operation invocation;
    final ClientProcess process;
    /** The deadline on the run's clock, after which the engine abandons the call. */
    final long limit;

    /** Set by the worker before it returns the call. */
    Outcome outcome = Outcome.info(ErrorKind.ABANDONED, "no outcome");
    /** Whether the worker exited after this call. Set before the worker returns the call. */
    boolean workerEnded;
    /** The worker that makes the call, or null while it waits for one. */
    volatile @Nullable Worker worker;
    /** Guarded by the engine's lock. */
    boolean abandoned;

    PendingCall(Operation invocation, ClientProcess process, long limit) {
        this.invocation = invocation;
        this.process = process;
        this.limit = limit;
    }

    /** Ends the worker that is stuck in this call, if any. */
    void endWorker() {
        Worker stuck = worker;
        if (stuck != null) {
            stuck.retireFrom(this);
        }
    }
}
