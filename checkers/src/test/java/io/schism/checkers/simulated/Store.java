package io.schism.checkers.simulated;

import org.jspecify.annotations.Nullable;

/** A simulated store that applies each request atomically. */
@FunctionalInterface
public interface Store {
    /**
     * Applies a request.
     *
     * @param time the instant, in nanoseconds
     * @return the response
     * @throws RefusedException if the store rejects the request, which then has no effect
     */
    @Nullable Object apply(String f, @Nullable Object value, long time);

    /** Signals a definite failure. */
    final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /** Omits the stack trace, which costs more than the simulated request. */
        RefusedException() {
            super(null, null, false, false);
        }
    }
}
