package io.schism.tune.internal;

import static io.schism.api.system.timeouts.Timeouts.format;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import java.time.Duration;
import java.util.Optional;

/**
 * One row of an {@link Evaluation}. Immutable.
 *
 * @param name stable between runs, such as {@code loss of zone a}
 * @param limit empty if the quantity is only reported
 * @param interval the range in which the true value lies; empty if the value is exact
 * @param source where the value comes from, such as {@code simulated}
 * @param finding sentences on why the verdict is not valid, or on what to know although it is; may be empty
 */
public record Requirement(
        String name, String limit, String value, String interval, String source, Verdict verdict, String finding) {
    public static final String FAILOVER = "failover p90";
    public static final String ELECTIONS = "needless elections";
    public static final String ROLLOUT = "rollout";
    public static final String COMPARISON = "comparison";

    static final String SIMULATED = "simulated";
    static final String CALCULATED = "calculated";

    /**
     * Compares a time with its limit.
     *
     * @param subject begins the finding, such as {@code The p90 failover time}
     */
    static Requirement ofTime(
            String name,
            String subject,
            Optional<Duration> limit,
            Duration value,
            Distribution.Interval interval,
            String source) {
        Verdict verdict = limit.map(interval::atMost).orElse(Verdict.VALID);
        String most = limit.map(Timeouts::format).orElse("");
        String finding = switch (verdict) {
            case VALID -> "";
            case INVALID ->
                subject + " is " + (interval.high().isPresent() ? format(value) : interval) + "; the limit is " + most
                        + ".";
            case UNKNOWN -> subject + " is " + interval + ", so it may exceed the limit of " + most + ".";
        };
        return new Requirement(name, most, format(value), interval.toString(), source, verdict, finding);
    }

    /** Returns the row for two measured settings of which one has too few failovers for a comparison. */
    static Requirement ofOpenComparison(String current, Measurement before, String other, Measurement after) {
        String counts =
                before.sample().lost().size() + " and " + after.sample().lost().size();
        return new Requirement(
                COMPARISON,
                Measurement.MIN_COMPARED + " failovers each",
                counts,
                "",
                "measured",
                Verdict.UNKNOWN,
                current + " and " + other + " could not be compared: they had " + counts + " failovers, and each needs "
                        + Measurement.MIN_COMPARED + ".");
    }

    /** Returns a copy with a further finding, and the worse of the two verdicts. */
    Requirement and(Verdict other, String sentence) {
        return new Requirement(
                name, limit, value, interval, source, verdict.and(other), (finding + " " + sentence).strip());
    }

    Requirement withSource(String other) {
        return new Requirement(name, limit, value, interval, other, verdict, finding);
    }

    /** Returns a copy whose verdict is unknown, for the reason given. */
    Requirement undecided(String reason) {
        return new Requirement(name, limit, value, interval, source, Verdict.UNKNOWN, reason);
    }

    /** Returns the row with the worse verdict; this one if they are equal. */
    Requirement orWorse(Requirement other) {
        return verdict.and(other.verdict) == verdict ? this : other;
    }

    /** Returns whether the row neither has a limit nor affects the verdict. */
    public boolean onlyReports() {
        return limit.isEmpty() && verdict == Verdict.VALID;
    }

    /** Returns the verdict for people. A row without a limit does not claim to be valid. */
    public String result() {
        return onlyReports() ? "not checked" : verdict.id();
    }
}
