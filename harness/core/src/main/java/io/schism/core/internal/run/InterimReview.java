package io.schism.core.internal.run;

import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.CombinedCheck;
import io.schism.checkers.CombinedChecker;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.Baseline.Decision;
import io.schism.core.spi.verdict.CheckedRun;
import io.schism.results.Resources;
import io.schism.results.RunRecord;
import io.schism.results.Traffic;
import io.schism.results.internal.metrics.Activity;
import io.schism.results.internal.store.Excerpt;
import io.schism.results.logs.LogFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;

/**
 * Compares the violations of a run that is still going with a baseline. A running check only says whether it has found a
 * violation, so the history so far is checked again and classified like that of a finished run.
 */
record InterimReview(RunRecording recording, DatabaseProvider system, Baseline baseline) implements FailFast.Review {
    @Override
    public List<Decision> decide(List<String> violated) {
        List<Checker> checkers = recording.checking.options().checkers();
        Budget budget = recording.checking.options().budget();
        boolean inMemory = recording.recorder.inMemory();
        long size = recording.recorder.size();
        HistoryArchive prefix = (from, to, consumer) -> recording.recorder.read(from, Math.min(to, size), operation -> {
            if (Thread.currentThread().isInterrupted()) {
                throw new CancellationException("the workload has ended");
            }
            consumer.accept(operation);
        });
        List<Checker> suspects = checkers.stream()
                .filter(checker -> violated.contains(checker.name()))
                .toList();
        CombinedCheck check = new CombinedChecker("run", suspects, recording.checking.alarms()).start(budget, prefix);
        Activity.Builder totals = Activity.builder(recording.info);
        List<Operation> operations = new ArrayList<>();
        prefix.read(0, size, operation -> {
            check.accept(operation);
            totals.accept(operation);
            if (inMemory) {
                operations.add(operation);
            }
        });
        Activity activity = totals.build();
        if (activity.size() < size) {
            throw new IllegalStateException("--disk-budget has deleted part of the history");
        }
        CheckResult result = check.finish();
        RunRecord run = new RunRecord(
                recording.info,
                inMemory ? History.of(operations) : Excerpt.of(prefix, size, activity.nemesis(), result),
                recording.directory.readFaults(),
                result,
                List.of(),
                recording.directory.readRoles(),
                Traffic.NONE,
                activity,
                Resources.NONE,
                recording.directory.readEvents(result, LogFormat.of(system)),
                null);
        return new CheckedRun(run, prefix, Optional.of(system), checkers, budget, false)
                .verdict(baseline, problem -> {
                    throw new IllegalStateException(problem);
                })
                .decisions();
    }
}
