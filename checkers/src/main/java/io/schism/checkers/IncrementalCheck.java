package io.schism.checkers;

import io.schism.checkers.history.Operation;

/**
 * A check in progress, started by an {@link IncrementalChecker}. Not thread-safe.
 *
 * <p>The result of {@link #finish} depends only on the operations, never on when or how often {@link #violated} was
 * called.
 */
public interface IncrementalCheck {
    /**
     * Consumes the next invocation, completion or nemesis operation. The caller guarantees a well-formed history: in
     * recorded order, with increasing indexes, and with each completion carrying the key of its invocation.
     */
    void accept(Operation operation);

    /**
     * Returns whether the operations so far contain a violation that no later operation can explain. Once this returns
     * true, {@link #finish} returns {@link Verdict#INVALID}. May catch up on deferred work, so call it a few times per
     * second at most.
     */
    boolean violated();

    /** Ends the history and returns the result. Operations that are still pending are indeterminate. Call once. */
    CheckResult finish();
}
