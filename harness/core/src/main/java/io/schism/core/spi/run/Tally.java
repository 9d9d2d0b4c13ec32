package io.schism.core.spi.run;

import io.schism.core.spi.run.Replayer.Finding;
import io.schism.results.spi.verdict.Trials;

/**
 * The findings of the trials of one test on one build. Immutable.
 *
 * @param inconclusiveInARow the number of inconclusive trials since the last conclusive one
 */
public record Tally(int failed, int passed, int inconclusiveInARow) {
    public static final Tally NONE = new Tally(0, 0, 0);

    /** Returns the tally after one more trial. */
    public Tally plus(Finding finding) {
        return switch (finding) {
            case FAILED -> new Tally(failed + 1, passed, 0);
            case PASSED -> new Tally(failed, passed + 1, 0);
            case INCONCLUSIVE -> new Tally(failed, passed, inconclusiveInARow + 1);
        };
    }

    public int conclusive() {
        return failed + passed;
    }

    /** Returns the conclusive trials. */
    public Trials trials() {
        return new Trials(failed, conclusive());
    }

    /** Returns the share of the conclusive trials that have failed; 0 if there is none. */
    public double failureRate() {
        return failed == 0 ? 0 : (double) failed / conclusive();
    }
}
