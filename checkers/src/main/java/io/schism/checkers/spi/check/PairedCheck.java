package io.schism.checkers.spi.check;

import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.Unchecked;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.spi.history.OperationPair;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An incremental check that knows the outcome of each call already at its invocation. It holds operations back until
 * all earlier invocations have completed, so it lags by at most one request timeout. Nemesis operations go to
 * {@link #faults}. Not thread-safe.
 */
public abstract class PairedCheck implements IncrementalCheck {
    /** Collects the violations. Add only those that no later operation can explain, or add them at the end. */
    protected final ViolationCollector findings;

    /** The faults recorded so far, which may be ahead of the current {@link #step}. */
    protected final FaultTimeline faults = new FaultTimeline();

    private final Deque<Held> held = new ArrayDeque<>();
    private final Map<Integer, Held> pending = new HashMap<>();

    private static final class Held {
        final Operation operation;

        @Nullable OperationPair call;

        Held(Operation operation) {
            this.operation = operation;
        }
    }

    protected PairedCheck(ViolationCollector findings) {
        this.findings = findings;
    }

    /** Consumes the next invocation or completion, in recorded order, together with the call that it belongs to. */
    protected abstract void step(Operation operation, OperationPair call);

    /** Returns the result, after the last {@link #step}. */
    protected abstract CheckResult result();

    @Override
    public final void accept(Operation operation) {
        faults.accept(operation);
        if (!operation.ofClient()) {
            return;
        }
        Held next = new Held(operation);
        if (operation.type() == Operation.Type.INVOKE) {
            pending.put(operation.process(), next);
        } else {
            Held invocation = pending.remove(operation.process());
            if (invocation == null) {
                throw new IllegalArgumentException("operation " + operation.index() + " has no invocation");
            }
            next.call = new OperationPair(invocation.operation, operation);
            invocation.call = next.call;
        }
        held.add(next);
        while (!held.isEmpty() && held.element().call != null) {
            release();
        }
    }

    @Override
    public final boolean violated() {
        return findings.violated();
    }

    @Override
    public final Unchecked unchecked() {
        return findings.inconclusive() ? Unchecked.ABANDONED : Unchecked.NOTHING;
    }

    @Override
    public final CheckResult finish() {
        while (!held.isEmpty()) {
            release();
        }
        return result();
    }

    private void release() {
        Held next = held.remove();
        step(next.operation, next.call == null ? new OperationPair(next.operation, null) : next.call);
    }
}
