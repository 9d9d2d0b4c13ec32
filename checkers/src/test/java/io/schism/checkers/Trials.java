package io.schism.checkers;

/**
 * Scales randomized tests. {@code mvn verify} runs the first tenth of their trials. With {@code -Pit,soak}, Failsafe
 * runs the tests that carry the tag {@link #TAG} again in full; {@code -Dschism.trials=all} does the same for any run.
 */
public final class Trials {
    public static final String TAG = "randomized";

    private Trials() {}

    /** Returns how many of {@code all} trials to run. */
    public static int of(int all) {
        return "all".equals(System.getProperty("schism.trials")) ? all : (all + 9) / 10;
    }
}
