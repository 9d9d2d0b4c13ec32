package io.schism.harness.run.engine;

/**
 * An adaptive limit on how long a thread spins before it parks. A busy engine hands off calls without a system call,
 * and an idle one leaves the CPUs to the cluster under test. Not thread-safe.
 */
final class Patience {
    private static final int MOST = 2_000;
    private static final int LEAST = 50;
    /** Spinning is cheaper than a sleep that is shorter than this, in nanoseconds. */
    private static final long SHORT_SLEEP = 50_000;

    private int looks;

    /** Returns the number of spins for the next wait. */
    int looks() {
        return looks;
    }

    /** Raises the limit after spinning succeeded. */
    void found() {
        looks = Math.min(MOST, Math.max(LEAST, looks * 2));
    }

    /** Adjusts the limit after the thread parked for the given time. */
    void slept(long nanos) {
        if (nanos < SHORT_SLEEP) {
            found();
            return;
        }
        looks /= 4;
    }
}
