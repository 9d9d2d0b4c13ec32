package io.schism.checkers;

/**
 * Scales randomized tests. {@code mvn verify} runs the first fortieth of their trials, and {@code -Pslow} the first
 * tenth. With {@code -Pit,soak}, Failsafe runs the tests that carry the tag {@link #TAG} again in full;
 * {@code -Dschism.trials=all} does the same for any run.
 */
public final class Trials {
    public static final String TAG = "randomized";

    private Trials() {}

    /** Returns how many of {@code all} trials to run. */
    public static int of(int all) {
        return "all".equals(System.getProperty("schism.trials")) ? all : ofSlow((all + 9) / 10);
    }

    /** Returns how many trials to run for a test that is complete with {@code slow} trials under {@code -Pslow}. */
    public static int ofSlow(int slow) {
        return Boolean.getBoolean("schism.quick") ? (slow + 3) / 4 : slow;
    }
}
