package io.schism.checkers;

import io.schism.checkers.history.Operation;
import java.util.function.Consumer;
import java.util.function.Supplier;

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
     * true, {@link #finish} returns {@link Verdict#INVALID}, unless a later operation shows that an assumption of the
     * checker was already broken, as the record of a fault can. May catch up on deferred work, so call it a few times
     * per second at most.
     */
    boolean violated();

    /**
     * Returns what the check had skipped when {@link #violated} was last called, or later. A check that gives up or
     * postpones work without throwing must say so here, and a wrapper must forward the call. Does not affect the
     * result.
     */
    default Unchecked unchecked() {
        return Unchecked.NOTHING;
    }

    /** Ends the history and returns the result. Operations that are still pending are indeterminate. Call once. */
    CheckResult finish();

    /** Returns a check that reports no violation before the end of the history, such as one that collects metrics. */
    static IncrementalCheck decidedAtEnd(Consumer<Operation> consumer, Supplier<CheckResult> result) {
        return new IncrementalCheck() {
            @Override
            public void accept(Operation operation) {
                consumer.accept(operation);
            }

            @Override
            public boolean violated() {
                return false;
            }

            @Override
            public CheckResult finish() {
                return result.get();
            }
        };
    }
}
