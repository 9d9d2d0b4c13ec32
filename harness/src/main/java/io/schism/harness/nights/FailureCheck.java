package io.schism.harness.nights;

import io.schism.checkers.Amounts;
import io.schism.results.figures.Proportion;
import io.schism.results.store.JsonLines;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Decides whether a setup still reproduces a failure, with a sequential probability ratio test (Wald, "Sequential tests
 * of statistical hypotheses", Annals of Mathematical Statistics 16(2), 1945). Every trial is logged, so a resumed
 * search replays the results instead of running them again. Not thread-safe.
 */
final class FailureCheck {
    /** The probability of accepting a smaller plan that fails much less often than the original. */
    static final double WRONGLY_ACCEPTED = 0.05;
    /** The probability of rejecting a smaller plan that fails almost as often as the original. */
    static final double WRONGLY_REFUSED = 0.2;

    /** The fraction of the original failure rate at which a plan counts as equally good. */
    private static final double KEPT = 0.8;

    /** The fraction of the original failure rate at which a plan counts as worse. */
    private static final double LOST = 0.25;

    private final Path file;
    private final Map<String, List<Boolean>> known = new HashMap<>();
    private final Map<String, List<Boolean>> made = new HashMap<>();

    /** A line of the trial log. */
    private record Try(String setup, boolean failed) {}

    /** Resumes from the trials in {@code file}, if it exists. */
    FailureCheck(Path file) {
        this.file = file;
        JsonLines.read(file, Try.class)
                .forEach(done -> known.computeIfAbsent(done.setup, key -> new ArrayList<>())
                        .add(done.failed));
    }

    /** Runs or replays one trial, and returns whether it reproduced the failure. */
    boolean once(Setup setup, BooleanSupplier run) {
        List<Boolean> mine = made.computeIfAbsent(setup.key(), key -> new ArrayList<>());
        List<Boolean> before = known.getOrDefault(setup.key(), List.of());
        if (mine.size() < before.size()) {
            mine.add(before.get(mine.size()));
        } else {
            mine.add(run.getAsBoolean());
            JsonLines.add(file, new Try(setup.key(), mine.get(mine.size() - 1)));
        }
        return mine.get(mine.size() - 1);
    }

    /**
     * Returns whether the setup fails about as often as the original.
     *
     * @param rate the failure rate of the original
     * @param run runs the setup once and returns whether it failed
     */
    boolean stillFails(Setup setup, double rate, BooleanSupplier run) {
        double good = KEPT * rate;
        double bad = LOST * rate;
        double accept = Math.log((1 - WRONGLY_REFUSED) / WRONGLY_ACCEPTED);
        double refuse = Math.log(WRONGLY_REFUSED / (1 - WRONGLY_ACCEPTED));
        double evidence = 0;
        while (evidence > refuse && evidence < accept) {
            evidence += once(setup, run) ? Math.log(good / bad) : Math.log((1 - good) / (1 - bad));
        }
        return evidence >= accept;
    }

    /** Returns whether the setup was run at least once. */
    boolean tried(Setup setup) {
        return !made.getOrDefault(setup.key(), List.of()).isEmpty();
    }

    /** Describes the observed failure rate and its confidence interval. */
    String odds(Setup setup) {
        List<Boolean> mine = made.getOrDefault(setup.key(), List.of());
        if (mine.isEmpty()) {
            return "0 of 0 runs";
        }
        long failed = mine.stream().filter(each -> each).count();
        return failed + " of " + Amounts.count(mine.size(), "run") + " (" + new Proportion(failed, mine.size()).bounds()
                + ")";
    }

    /** The number of trials that reproduced the failure, and the total. */
    record Count(int failed, int runs) {}

    Count count(Setup setup) {
        List<Boolean> mine = made.getOrDefault(setup.key(), List.of());
        return new Count((int) mine.stream().filter(each -> each).count(), mine.size());
    }

    /** Estimates the failure rate by the rule of succession, which never yields 0 or 1. */
    double rate(Setup setup) {
        List<Boolean> mine = made.getOrDefault(setup.key(), List.of());
        return (mine.stream().filter(each -> each).count() + 1.0) / (mine.size() + 2.0);
    }

    /** Returns the lower 95% confidence bound of the failure rate. */
    double surely(Setup setup) {
        Count count = count(setup);
        return count.runs == 0 ? 0 : new Proportion(count.failed, count.runs).lower();
    }
}
