package io.schism.checkers.linear;

/**
 * When a check moves on to its next step or its next algorithm. Thresholds change the cost of a verdict, but never the
 * verdict. Tests lower them, so that short histories reach the algorithms for long and hard ones.
 *
 * @param batchCalls the number of calls, on all keys, after which the keys are advanced
 * @param windowCalls the maximum number of new calls in one window
 * @param window the effort after which the search of a window gives up
 * @param firstTurn the effort after which the exact search of a whole key lets the other algorithms take turns
 */
record Thresholds(int batchCalls, int windowCalls, Effort window, Effort firstTurn) {
    static final Thresholds DEFAULT =
            new Thresholds(1 << 17, 1 << 11, new Effort(1 << 22, 5_000), new Effort(1 << 20, 200));

    /** An amount of effort, in the units of {@code Search.effort}, that grows with the number of calls. */
    record Effort(long base, long perCall) {
        Effort {
            if (base < 1 || perCall < 0) {
                throw new IllegalArgumentException("effort must be positive: " + base + " + " + perCall + " per call");
            }
        }

        long forCalls(int calls) {
            return base + perCall * calls;
        }
    }

    /** Returns the default efforts with other sizes of batches and windows. */
    static Thresholds ofSizes(int batchCalls, int windowCalls) {
        return new Thresholds(batchCalls, windowCalls, DEFAULT.window, DEFAULT.firstTurn);
    }
}
