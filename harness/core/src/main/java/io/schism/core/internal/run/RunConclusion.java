package io.schism.core.internal.run;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.CombinedChecker;
import io.schism.checkers.history.History;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.spi.replica.ReplicaConsistency;
import io.schism.checkers.stats.Statistics;
import io.schism.core.internal.engine.Recorder;
import io.schism.core.internal.run.RunProgress.Phase;
import io.schism.core.spi.jvm.Heap;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.CheckedRun;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.results.Classification;
import io.schism.results.RunInfo;
import io.schism.results.RunRecord;
import io.schism.results.internal.metrics.Activity;
import io.schism.results.internal.store.Excerpt;
import io.schism.results.internal.store.ObservationLog;
import io.schism.results.internal.store.RunDirectory;
import io.schism.results.logs.LogFormat;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finishes checking a run, and writes its verdict and report. Not thread-safe. */
final class RunConclusion {
    private final RunContext run;
    private final RunRecording recording;
    private final RunDirectory directory;
    private final Recorder recorder;
    private final LogFormat logFormat;
    private final List<String> notes = new ArrayList<>();
    private RunInfo info;
    private boolean replicasSettled;

    RunConclusion(RunContext run, RunRecording recording) {
        this.run = run;
        this.recording = recording;
        this.directory = recording.directory;
        this.recorder = recording.recorder;
        this.info = recording.info;
        this.logFormat = LogFormat.of(run.configuration().system());
    }

    /** Stores an interactive run, whose workload has just ended, as the run that replays it. */
    void storeAsReplay() {
        info = RunFacts.asReplay(
                info, directory.faultsFile(), Duration.ofNanos(run.events().nanos()));
    }

    /** Makes {@link #check} compare the replicas, whose final states have been recorded. */
    void compareReplicas() {
        replicasSettled = true;
    }

    /**
     * Returns the result of all checkers. Call this once, after the recording has closed.
     *
     * @param lateCheckers further checkers, which read the whole history again
     */
    CheckResult check(List<Checker> lateCheckers) {
        run.progress().enter(Phase.CHECKING);
        run.progressLog().accept("checking " + Formats.count(recording.activity.invocations(), "operation"));
        List<CheckResult> results = new ArrayList<>();
        if (replicasSettled) {
            try {
                Checker replicas = new ReplicaConsistency(ObservationLog.read(directory.replicasFile()));
                results.add(CombinedChecker.checkSafely(
                        replicas,
                        recording.activity.nemesisHistory(),
                        recording.checking.options().budget()));
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                run.abort(e);
            }
        }
        lateCheckers.forEach(checker -> results.add(recording.checking.checkFromStart(checker)));
        results.addAll(run.events().results());
        results.add(recording.coverage.finish());
        run.events().failure().ifPresent(run.verdict()::harnessFailed);
        List<CheckResult> findings = new ArrayList<>(run.verdict().findings());
        findings.add(recording.incidents.result());
        return recording.checking.finish(results, findings);
    }

    private void collectNotes(CheckResult result) {
        notes.addAll(run.verdict().notes());
        Statistics.untested(result).ifPresent(notes::add);
        recorder.problem().ifPresent(notes::add);
        run.events().describeSlowdown().ifPresent(notes::add);
        directory
                .history()
                .describeMissing()
                .ifPresent(missing -> notes.add(missing + "; the run cannot be checked again"));
        directory.readResources().describeGrowth().forEach(notes::add);
        NodeLogScan.notes(directory.path()).forEach(notes::add);
    }

    /** Stores the result at once, so that it remains whatever follows, and then reaches the verdict. */
    RunOutcome write(CheckResult result, Baseline baseline, boolean failedFast) {
        run.progress().enter(Phase.REPORTING);
        info = info.endedAt(Instant.now());
        directory.writeInfo(info);
        collectNotes(result);
        directory.writeVerdict(result, notes, Classification.NONE, failedFast);
        OnlineChecking.Options options = recording.checking.options();
        return new CheckedRun(
                        record(result),
                        recorder,
                        Optional.of(run.configuration().system()),
                        options.checkers(),
                        options.budget(),
                        failedFast)
                .conclude(directory, baseline, run.progressLog());
    }

    private RunRecord record(CheckResult result) {
        Activity aggregates;
        History history;
        if (recorder.inMemory()) {
            history = recorder.history();
            aggregates = Activity.of(history, info); // knows the length of the run, and so picks finer time slices
        } else {
            aggregates = recording.activity.build();
            history = excerpt(aggregates, result);
        }
        return directory.readRecord(info, history, aggregates, result, notes, logFormat);
    }

    private History excerpt(Activity aggregates, CheckResult result) {
        try {
            return Excerpt.of(recorder, aggregates.size(), aggregates.nemesis(), result);
        } catch (RuntimeException | OutOfMemoryError e) {
            notes.add("the report shows no single operations, because the history could not be read again: "
                    + Heap.exhaustion(e).orElseGet(e::toString));
            return History.of(aggregates.nemesis());
        }
    }
}
