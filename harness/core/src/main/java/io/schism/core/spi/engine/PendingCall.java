package io.schism.core.spi.engine;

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

    /** The result of the call. The worker sets it before handing the call back to the engine. */
    Outcome outcome = Outcome.info(ErrorKind.ABANDONED, "no outcome");
    /** Whether the worker exited after this call. The worker sets it before handing the call back to the engine. */
    boolean workerEnded;
    /** The worker that makes the call, or null while the call is still queued. */
    volatile @Nullable Worker worker;
    /** Whether the call timed out and was recorded as {@code info}. Guarded by the engine's lock. */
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
