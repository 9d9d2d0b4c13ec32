package io.schism.workloads.client;

import io.schism.checkers.history.Operation;

/**
 * Executes the operations of a workload. Not thread-safe, except that {@link #close()} may be called from another
 * thread while a call is blocked.
 */
public interface Client extends AutoCloseable {
    /**
     * Executes the operation once and waits for it to complete.
     *
     * @return the outcome
     * @throws StoreException if the call fails; clients need not catch it, because {@link Outcome#of} classifies it
     */
    Outcome invoke(Operation invocation);

    /**
     * Returns whether the operation has no side effects, which makes any store error a definite failure. Statistics use
     * only the history; see {@link io.schism.checkers.spi.history.OperationKind#of}.
     */
    boolean readOnly(Operation invocation);

    /** Releases the client's resources. Does nothing by default. */
    @Override
    default void close() {}

    /** Returns the exception to throw for an operation that the workload does not define. */
    static IllegalArgumentException unknownOperation(Operation invocation) {
        return new IllegalArgumentException("this workload has no operation '" + invocation.f() + "'");
    }
}
