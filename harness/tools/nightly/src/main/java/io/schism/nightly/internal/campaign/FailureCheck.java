package io.schism.nightly.internal.campaign;

import io.schism.checkers.spi.Formats;
import io.schism.results.spi.store.JsonLines;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Decides whether a {@link Setup} still reproduces a failure during shrinking, with a sequential probability ratio test
 * (Wald, "Sequential tests of statistical hypotheses", Annals of Mathematical Statistics 16(2), 1945). A trial is one
 * run of a setup. Every trial is logged, so a resumed search reuses the results instead of repeating the runs. Not
 * thread-safe.
 */
final class FailureCheck {
    /** The probability of accepting a smaller plan that fails much less often than the original. */
    static final double FALSE_ACCEPT_RATE = 0.05;
    /** The probability of rejecting a smaller plan that fails almost as often as the original. */
    static final double FALSE_REJECT_RATE = 0.2;

    /** A smaller plan that fails at this fraction of the original failure rate should be accepted. */
    private static final double GOOD_RATE_FRACTION = 0.8;

    /** A smaller plan that fails at only this fraction of the original failure rate should be rejected. */
    private static final double BAD_RATE_FRACTION = 0.25;

    private final Path file;
    private final Map<String, List<Boolean>> loggedTrials = new HashMap<>();
    private final Map<String, List<Boolean>> trials = new HashMap<>();

    /** A line of the trial log. */
    private record Trial(String setup, boolean failed) {}

    /** Resumes from the trials in {@code file}, if it exists. */
    FailureCheck(Path file) {
        this.file = file;
        JsonLines.read(file, Trial.class)
                .forEach(trial -> loggedTrials
                        .computeIfAbsent(trial.setup, key -> new ArrayList<>())
                        .add(trial.failed));
    }

    /** Runs one trial or reuses its logged result, and returns whether the trial reproduced the failure. */
    boolean runTrial(Setup setup, BooleanSupplier run) {
        List<Boolean> results = trials.computeIfAbsent(setup.key(), key -> new ArrayList<>());
        List<Boolean> loggedResults = loggedTrials.getOrDefault(setup.key(), List.of());
        if (results.size() < loggedResults.size()) {
            results.add(loggedResults.get(results.size()));
        } else {
            results.add(run.getAsBoolean());
            JsonLines.add(file, new Trial(setup.key(), results.get(results.size() - 1)));
        }
        return results.get(results.size() - 1);
    }

    /**
     * Returns whether the setup fails about as often as the run that is being shrunk.
     *
     * @param rate the failure rate of the run that is being shrunk
     * @param run runs the setup once and returns whether it failed
     */
    boolean stillFails(Setup setup, double rate, BooleanSupplier run) {
        double good = GOOD_RATE_FRACTION * rate;
        double bad = BAD_RATE_FRACTION * rate;
        double accept = Math.log((1 - FALSE_REJECT_RATE) / FALSE_ACCEPT_RATE);
        double reject = Math.log(FALSE_REJECT_RATE / (1 - FALSE_ACCEPT_RATE));
        double logLikelihoodRatio = 0;
        while (logLikelihoodRatio > reject && logLikelihoodRatio < accept) {
            logLikelihoodRatio += runTrial(setup, run) ? Math.log(good / bad) : Math.log((1 - good) / (1 - bad));
        }
        return logLikelihoodRatio >= accept;
    }

    /** Returns whether the setup was run at least once. */
    boolean hasTrials(Setup setup) {
        return !trials.getOrDefault(setup.key(), List.of()).isEmpty();
    }

    /** Describes the observed failure rate. */
    String describeRate(Setup setup) {
        List<Boolean> results = trials.getOrDefault(setup.key(), List.of());
        long failed = results.stream().filter(reproduced -> reproduced).count();
        return failed + " of " + Formats.count(results.size(), "run");
    }

    /** The number of trials that reproduced the failure, and the total. */
    record Count(int failed, int runs) {
        /** The 97.5th percentile of the standard normal distribution. */
        private static final double Z = 1.959964;

        /** Returns the lower bound of the 95% Wilson score interval of the failure rate. */
        double lowerBound() {
            if (failed == 0) {
                return 0;
            }
            double spread = Z * Math.sqrt((double) failed * (runs - failed) / runs + Z * Z / 4);
            return (failed + Z * Z / 2 - spread) / (runs + Z * Z);
        }
    }

    Count count(Setup setup) {
        List<Boolean> results = trials.getOrDefault(setup.key(), List.of());
        return new Count((int) results.stream().filter(reproduced -> reproduced).count(), results.size());
    }

    /** Estimates the failure rate by the rule of succession, which never yields 0 or 1. */
    double rate(Setup setup) {
        List<Boolean> results = trials.getOrDefault(setup.key(), List.of());
        return (results.stream().filter(reproduced -> reproduced).count() + 1.0) / (results.size() + 2.0);
    }

    /** Returns the lower 95% confidence bound of the failure rate. */
    double rateLowerBound(Setup setup) {
        Count count = count(setup);
        return count.lowerBound();
    }
}
