package io.schism.core.spi.engine;

/**
 * An adaptive limit on how long a thread spins before it parks. A busy engine hands off calls without a system call,
 * and an idle one leaves the CPUs to the cluster under test. Not thread-safe.
 */
final class SpinBudget {
    /** Enough for the engine to record a completion and dispatch a call. Longer waits take CPU from the checkers. */
    private static final int MAX_SPINS = 200;

    private static final int MIN_SPINS = 50;
    /** The park time, in nanoseconds, below which spinning would have been cheaper than parking. */
    private static final long SHORT_SLEEP = 50_000;

    private int spins;

    /** Returns the number of spins for the next wait. */
    int spins() {
        return spins;
    }

    /** Raises the spin limit after a wait ended while the thread was still spinning. */
    void found() {
        spins = Math.min(MAX_SPINS, Math.max(MIN_SPINS, spins * 2));
    }

    /** Raises the spin limit if the thread parked only briefly, and lowers it otherwise. */
    void slept(long nanos) {
        if (nanos < SHORT_SLEEP) {
            found();
            return;
        }
        spins /= 4;
    }
}
