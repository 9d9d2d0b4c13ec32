package io.schism.checkers.linear;

import io.schism.checkers.model.Action;
import java.util.BitSet;
import java.util.List;

/**
 * What the calls on a key up to some point mean for the calls after it: the configurations of the {@link Search} at
 * that point, in a form that does not depend on a {@link ConfigurationLayout}. Immutable.
 *
 * @param pending the calls that were invoked before that point and may take effect after it
 * @param configurations the possible configurations, whose bits are indexes into {@code pending}
 */
record Frontier(List<Call> pending, List<Configuration> configurations) {
    /** Returns the frontier before the first call. */
    static Frontier initial(Object state) {
        return new Frontier(List.of(), List.of(new Configuration(state, new BitSet(0), new BitSet(0))));
    }

    /**
     * A call whose outcome is known. Positions count the operations of the history.
     *
     * @param invoked the position of the invocation
     * @param returned the position of the {@code ok}, or {@link #NEVER} if the call is indeterminate
     * @param index the {@linkplain io.schism.checkers.history.Operation#index() index} of the {@code ok}
     */
    record Call(Action action, long invoked, long returned, long index) {
        static final long NEVER = Long.MAX_VALUE;

        boolean ok() {
            return returned != NEVER;
        }
    }

    /**
     * A model state and the progress of the pending calls. The bit sets are never modified.
     *
     * @param applied the calls that have taken effect; of equal indeterminate calls, the first ones
     * @param free the overwrites that may have taken effect unobserved
     */
    record Configuration(Object state, BitSet applied, BitSet free) {}
}
