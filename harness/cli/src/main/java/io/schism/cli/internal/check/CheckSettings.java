package io.schism.cli.internal.check;

import io.schism.checkers.Budget;
import io.schism.checkers.Checker;
import io.schism.checkers.UsageException;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code schism check} that apply to every history.
 *
 * @param model the value of {@code --model}, or null
 * @param workload the value of {@code --workload}, or null
 * @param timed whether the user gave {@code --budget}, which also limits reading
 * @param repeat the number of times to run the checker
 * @param ignored the value of {@code --ignore}
 * @param independent the value of {@code --independent}
 * @param reported whether a page is to be written
 */
record CheckSettings(
        Plugins plugins,
        @Nullable String model,
        @Nullable String workload,
        CheckerOptions options,
        Budget budget,
        boolean timed,
        int repeat,
        List<String> ignored,
        boolean independent,
        boolean reported,
        Baseline baseline) {

    /**
     * Returns the checker that the user has named, if any.
     *
     * @throws UsageException if there is no such checker, or it does not accept the options
     */
    Optional<Checker> namedChecker() {
        if (model != null) {
            return Optional.of(CheckerChoice.model(plugins, model, options));
        }
        return Optional.ofNullable(workload).map(name -> CheckerChoice.workload(plugins, name, options));
    }

    /**
     * Returns the checker of a source, or empty if it must be inferred from the operations.
     *
     * @throws UsageException if the options do not fit the source
     */
    Optional<Checker> checkerFor(CheckSource source) {
        String name = model != null ? model : workload;
        return name == null
                ? source.defaultChecker(options)
                : namedChecker().map(checker -> source.adapt(name, checker));
    }

    /** Extends the default budget as a run does, because the time to check a history grows with its length. */
    Budget budgetFor(CheckSource source) {
        return timed ? budget : budget.withTime(budget.time().plus(source.timeLimit()));
    }

    /** Starts the time for everything that is done with one history. */
    WallBudget startClock(Budget limits) {
        return timed ? new WallBudget(limits.time().multipliedBy(repeat)) : WallBudget.UNLIMITED;
    }
}
