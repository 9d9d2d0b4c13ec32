package io.schism.results.spi.verdict;

import io.schism.base.spi.text.Texts;
import io.schism.checkers.Anomaly;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.spi.check.Harm;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.Needs;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * What a survey says about the cause of a failure. Immutable.
 *
 * @param cause what the failures of one cause have in common on one system. That is the id of their known bug. Without
 *     one, it is the error of a crash, or else the harm and the needs of their shrunk reproducers.
 * @param title a short name in plain words
 * @param advice how to avoid it, as a clause such as {@code upgrade to 3.5.13}; empty if no way is known
 * @param leadsTo the {@linkplain KnownBug#leadsTo worst anomaly} of its known bug, or else its own
 * @param documented whether it is {@linkplain KnownBug#documented documented behavior}, and no bug
 */
public record Diagnosis(String cause, String title, String advice, Anomaly leadsTo, Needs needs, boolean documented) {
    private static final int MAX_DETAIL = 60;
    private static final Pattern OUTER_ERRORS = Pattern.compile(".*caused by ");
    private static final Pattern PACKAGE = Pattern.compile("\\b(?:[a-z]\\w*\\.)+(?=[A-Z])");
    private static final Pattern EMPTY_END = Pattern.compile("[\\s:]*_?$");

    /** Creates the diagnosis of a bug. */
    public Diagnosis(String cause, String title, String advice, Anomaly leadsTo, Needs needs) {
        this(cause, title, advice, leadsTo, needs, false);
    }

    /**
     * Returns the diagnosis of an anomaly.
     *
     * @param bug the known bug that explains it
     * @param version the version of the build that had it
     */
    public static Diagnosis of(Anomaly anomaly, Optional<KnownBug> bug, String version, Needs needs) {
        return bug.map(known -> new Diagnosis(
                        known.id(),
                        known.reason(),
                        known.advice(version),
                        known.leadsTo().orElse(anomaly),
                        relevant(needs, anomaly, known),
                        known.documented()))
                .orElseGet(() -> new Diagnosis(unexplainedCause(anomaly, needs), title(anomaly), "", anomaly, needs));
    }

    /** Returns a copy with other needs. */
    public Diagnosis withNeeds(Needs others) {
        return new Diagnosis(cause, title, advice, leadsTo, others, documented);
    }

    /**
     * One schedule can depend on a setting by chance, but the entry of a known bug names those that matter, and may
     * name the faults. That of a crash or a stall withholds them.
     */
    private static Needs relevant(Needs needs, Anomaly anomaly, KnownBug bug) {
        if (anomaly.systemFailure().isPresent()) {
            return needs;
        }
        Map<String, String> settings = new TreeMap<>(needs.settings());
        settings.keySet().retainAll(bug.settingNames());
        return new Needs(
                bug.needs().orElse(needs.faults()),
                settings,
                needs.shrunk() || bug.needs().isPresent());
    }

    private static String unexplainedCause(Anomaly anomaly, Needs needs) {
        return anomaly.signature()
                .filter(signature -> !signature.function().isEmpty())
                .map(SystemFailure.Signature::toString)
                .orElseGet(() -> needs.shrunk() ? Harm.of(anomaly).name() + ": " + needs.describe() : anomaly.id());
    }

    /** Returns a short name of an anomaly, such as {@code Crash (gap between logs)}. */
    public static String title(Anomaly anomaly) {
        if (Harm.of(anomaly) == Harm.BROKEN_RULE) {
            return "Raft rule " + anomaly.id() + " broken";
        }
        return anomaly.label() + anomaly.signature().map(Diagnosis::detail).orElse("");
    }

    /** Returns the innermost error, without the names of packages. */
    private static String detail(SystemFailure.Signature signature) {
        String error = signature.error();
        if (error.contains("caused by ")) {
            error = OUTER_ERRORS.matcher(error).replaceFirst("");
        }
        error = EMPTY_END.matcher(PACKAGE.matcher(error).replaceAll("")).replaceFirst("");
        return " (" + Texts.fit(error, MAX_DETAIL) + ")";
    }
}
