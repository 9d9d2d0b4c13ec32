package io.schism.tune.internal;

import static io.schism.api.system.timeouts.Timeouts.format;

import io.schism.checkers.Verdict;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Why a setting is not advised. Immutable.
 *
 * @param requirements the requirements that it fails, or on which it has no verdict
 * @param clause continues {@code It fails over faster, but}
 */
public record Drawback(Cause cause, String setting, List<String> requirements, String clause) {
    /** What stands against a setting. */
    public enum Cause {
        REQUIREMENT,
        NO_VERDICT,
        MARGIN,
        /** It is safe only for stalls or a round trip that nothing states. */
        MISSING_FACT,
        /** It had more elections without a fault than the current setting. */
        INSTABILITY,
        SMALL_GAIN
    }

    public Drawback {
        requirements = List.copyOf(requirements);
    }

    /** Returns the requirements that keep a setting from passing; empty if it passes. */
    public static Optional<Drawback> of(String setting, Evaluation evaluation) {
        Verdict verdict = evaluation.verdict();
        List<String> names = evaluation.rows().stream()
                .filter(row -> row.verdict() == verdict)
                .map(Requirement::name)
                .toList();
        String listed = String.join(", ", names);
        return switch (verdict) {
            case VALID -> Optional.empty();
            case INVALID -> Optional.of(new Drawback(Cause.REQUIREMENT, setting, names, "it fails on " + listed));
            case UNKNOWN ->
                Optional.of(new Drawback(Cause.NO_VERDICT, setting, names, "it has no verdict on " + listed));
        };
    }

    /**
     * Returns the drawback of a setting that passes with too little room.
     *
     * @param shortfall what the setting has, such as {@code it tolerates 2 s}
     * @param stall names the stall that the margin multiplies
     */
    static Drawback ofMargin(String setting, String shortfall, Duration required, double margin, String stall) {
        String factor = BigDecimal.valueOf(margin).stripTrailingZeros().toPlainString();
        return new Drawback(
                Cause.MARGIN,
                setting,
                List.of(),
                "the margin rules it out: " + shortfall + ", and " + factor + " times " + stall + " is "
                        + format(required) + " (--margin)");
    }

    /** Returns the drawback of a timeout that is safe only under an assumption. */
    static Drawback ofMissingFact(String setting, TunedDeployment deployment) {
        String clause;
        if (deployment.knowsLongestStall()) {
            clause = "the round trip is unknown. State it with --rtt";
        } else if (deployment.stalls().observed().isEmpty()) {
            clause = "the longest stall is unknown. State it with --pause";
        } else {
            clause = "the data could have missed stalls. To rule them out, pass a day of logs from every member with"
                    + " --from-logs";
        }
        return new Drawback(Cause.MISSING_FACT, setting, List.of(), clause);
    }

    /** Returns the drawback of a setting that is not worth a change. */
    static Drawback ofSmallGain(String setting) {
        return new Drawback(Cause.SMALL_GAIN, setting, List.of(), "by less than the third that is worth a change");
    }

    /** Returns the drawback of a setting whose gain a comparison with enough failovers has not shown. */
    static Drawback ofInsignificantGain(String setting) {
        return new Drawback(Cause.SMALL_GAIN, setting, List.of(), "not significantly so on the real cluster");
    }

    /** Returns a few words for a table. */
    public String mark() {
        return switch (cause) {
            case REQUIREMENT -> "fails " + String.join(", ", requirements);
            case NO_VERDICT -> "no verdict on " + String.join(", ", requirements);
            case MARGIN -> "lacks the margin";
            case MISSING_FACT -> "not known to be safe";
            case INSTABILITY -> "elections without a fault";
            case SMALL_GAIN -> "gains too little";
        };
    }

    /** Explains why the advice beats this setting, which has a shorter timeout. */
    public String sentence() {
        return setting + " would fail over faster, but " + clause + ".";
    }
}
