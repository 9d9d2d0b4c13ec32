package io.schism.checkers;

import java.util.Locale;

/**
 * The conclusion of a check, ordered from best ({@link #VALID}) to worst ({@link #INVALID}). Combining verdicts keeps
 * the worst, so unknown never hides a violation and never counts as a pass.
 */
public enum Verdict {
    /** The history satisfies every guarantee that was checked. */
    VALID,
    /** The checker could not decide. The result's reason explains why. */
    UNKNOWN,
    /** The history violates a guarantee. The result's evidence shows how. */
    INVALID;

    /** Returns the worse of this verdict and the other. */
    public Verdict and(Verdict other) {
        return compareTo(other) >= 0 ? this : other;
    }

    /** Returns the id used in files and on the command line: {@code valid}, {@code unknown} or {@code invalid}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }
}
