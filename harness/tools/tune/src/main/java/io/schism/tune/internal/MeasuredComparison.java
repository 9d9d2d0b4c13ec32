package io.schism.tune.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Compares settings of a plugin system by measurement alone, since there is no simulation model for it. Immutable.
 */
public record MeasuredComparison(Evaluator evaluator) {

    /**
     * A placeholder for the plugin system's unknown timeouts, from which the harness derives its own waits. With these
     * values, a cluster counts as healthy after one stable second, and has a minute to recover.
     */
    private static final Timeouts PLACEHOLDER_TIMEOUTS = new Timeouts(Duration.ofMillis(800), Duration.ofSeconds(2));

    /** The result for one setting, labelled as on the command line. */
    public record Row(String setting, Measurement measured, Evaluation result) {}

    /** Measures failovers of a new cluster. The verdict is unknown if the cluster does not start. */
    public Row measure(String setting, Conditions conditions, Duration budget, Path directory) {
        TunedDeployment deployment = evaluator.deployment();
        FailoverTrials trials = new FailoverTrials(
                conditions,
                PLACEHOLDER_TIMEOUTS,
                deployment.way(),
                deployment.mandatoryPause(),
                Duration.ZERO,
                evaluator.seed());
        try {
            return evaluate(setting, trials.measure(directory, FailoverTrials.MAX_FAILOVERS, budget, lost -> {}));
        } catch (EnvironmentException e) {
            Optional<String> problem = String.valueOf(e.getMessage()).lines().findFirst();
            return evaluate(setting, Measurement.none(PLACEHOLDER_TIMEOUTS, problem));
        }
    }

    Row evaluate(String setting, Measurement measured) {
        return new Row(
                setting, measured, evaluator.evaluate(measured.timeouts(), Optional.of(measured), Optional.empty()));
    }

    /** Returns the valid setting with the lowest median failover time; empty if any setting violated consistency. */
    public static Optional<Row> best(List<Row> rows) {
        return anyViolatesConsistency(rows)
                ? Optional.empty()
                : rows.stream()
                        .filter(row -> row.result.verdict() == Verdict.VALID)
                        .min(Comparator.comparing(row -> row.measured.outages().median()));
    }

    /**
     * Returns valid if any setting can be recommended; invalid if consistency was violated or every setting is invalid;
     * otherwise unknown.
     */
    public static Verdict verdict(List<Row> rows) {
        if (best(rows).isPresent()) {
            return Verdict.VALID;
        }
        return anyViolatesConsistency(rows) || rows.stream().allMatch(row -> row.result.verdict() == Verdict.INVALID)
                ? Verdict.INVALID
                : Verdict.UNKNOWN;
    }

    private static boolean anyViolatesConsistency(List<Row> rows) {
        return rows.stream().anyMatch(row -> row.measured.violatesConsistency());
    }
}
