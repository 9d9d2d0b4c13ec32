package io.schism.api.bugs;

import java.time.Duration;
import java.util.Optional;

/**
 * The worst that a known bug was measured to do. A run that is far worse shows another bug, or a regression, so its
 * violations are not attributed to this one. Immutable.
 *
 * @param violations how many violations of one kind the worst run had; 0 if that was not measured
 * @param cases how many cases that run had: of the rule for a rule of Raft, and otherwise client operations
 * @param duration the longest time from the end of a fault, or from an election, to a violation; empty if that was not
 *     measured, or if the bug needs neither or does lasting damage
 */
public record Ceiling(long violations, long cases, Optional<Duration> duration) {
    /** The ceiling of a bug that has not been measured, which limits nothing. */
    public static final Ceiling UNMEASURED = new Ceiling(0, 0, Optional.empty());

    /** Violations come in bursts, so only a rate of another order of magnitude means something. */
    private static final int RATE_MARGIN = 10;

    private static final int DURATION_MARGIN = 3;

    public Ceiling {
        if (violations < 0 || cases < violations) {
            throw new IllegalArgumentException(
                    "violations (" + violations + ") must be between 0 and cases (" + cases + ")");
        }
    }

    /** Returns the ceiling of a bug whose worst run had this many violations in this many cases. */
    public static Ceiling rate(long violations, long cases) {
        return new Ceiling(violations, cases, Optional.empty());
    }

    /** Returns a copy with a measured {@link #duration}. */
    public Ceiling lasting(Duration measured) {
        return new Ceiling(violations, cases, Optional.of(measured));
    }

    /** Returns the most violations that a run may have: ten times the measured number or rate, whichever is more. */
    public long maxViolations(long runCases) {
        return violations == 0 ? Long.MAX_VALUE : RATE_MARGIN * violations * Math.max(runCases, cases) / cases;
    }

    /** Returns how long after a fault or an election a violation may occur: three times the measured duration. */
    public Optional<Duration> maxDuration() {
        return duration.map(measured -> measured.multipliedBy(DURATION_MARGIN));
    }
}
