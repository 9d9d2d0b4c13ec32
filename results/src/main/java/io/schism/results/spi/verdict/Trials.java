package io.schism.results.spi.verdict;

import io.schism.base.spi.text.Formats;

/**
 * How often one build had a failure in a number of replays or episodes. Immutable.
 *
 * @param failed the number of trials that had the failure
 * @param played the number of conclusive trials, including those that failed
 */
public record Trials(long failed, long played) {
    /** No trials. */
    public static final Trials NONE = new Trials(0, 0);

    /**
     * Validates the counts.
     *
     * @throws IllegalArgumentException unless {@code 0 <= failed <= played}
     */
    public Trials {
        if (failed < 0 || failed > played) {
            throw new IllegalArgumentException(failed + " of " + played + " trials cannot have failed");
        }
    }

    /** Returns the counts after one more conclusive trial. */
    public Trials plus(boolean hadFailure) {
        return new Trials(failed + (hadFailure ? 1 : 0), played + 1);
    }

    /** Returns the sum with other trials. */
    public Trials plus(Trials others) {
        return new Trials(failed + others.failed, played + others.played);
    }

    /** Returns the number of trials without the failure. */
    public long passed() {
        return played - failed;
    }

    /** Returns the counts as text, such as {@code 3 of 5}. */
    public String describe() {
        return Formats.count(failed) + " of " + Formats.count(played);
    }
}
