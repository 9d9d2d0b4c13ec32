package io.schism.core.spi.run;

import io.schism.api.spi.event.RunEvent;
import io.schism.api.spi.verdict.Judge;
import io.schism.api.system.DatabaseProvider;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.spi.stats.Statistics;
import io.schism.core.internal.logs.NodeLogScan;
import io.schism.core.internal.recognition.Excerpt;
import io.schism.core.spi.engine.Recorder;
import io.schism.core.spi.jvm.Heap;
import io.schism.core.spi.options.RunFacts;
import io.schism.core.spi.recording.OnlineChecking;
import io.schism.core.spi.recording.ReplicaCheck;
import io.schism.core.spi.recording.RunRecording;
import io.schism.core.spi.run.RunProgress.Phase;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.CheckedRun;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.nemesis.control.Control;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.metrics.Aggregates;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.run.Activity;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.ClusterLog;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.Failure;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Finishes checking a run, and writes its verdict and report. Not thread-safe. */
final class RunConclusion {
    private final RunContext run;
    private final RunRecording recording;
    private final RunDirectory directory;
    private final Recorder recorder;
    private final LogFormat logFormat;
    private final List<String> notes = new ArrayList<>();
    private RunInfo info;
    private volatile List<CheckResult> failedTest = List.of();
    private final ReplicaCheck replicas;

    /**
     * Lists the sources of the run's results. Call this before the workload starts.
     *
     * @param systemCheckers supplies the checkers that the system adds at teardown, which read the whole history again
     */
    RunConclusion(RunContext run, RunRecording recording, Supplier<List<Checker>> systemCheckers) {
        this.run = run;
        this.recording = recording;
        this.directory = recording.directory;
        this.recorder = recording.recorder;
        this.info = recording.info;
        this.logFormat = LogFormat.of(run.configuration().system());
        recorder.onWriteFailure(run.progressLog());
        OnlineChecking checking = recording.checking;
        this.replicas = new ReplicaCheck(
                recording.activity::nemesisHistory,
                recording.cluster::observations,
                checking.options().budget(),
                run.planning().needs().contains(Control.SNAPSHOTS),
                reason -> run.problems().add(Problem.Kind.HARNESS, reason));
        run.events().subscribe(RunEvent.ReplicaObserved.class, event -> replicas.onNodeStatus(event.observation()));
        checking.combineWith(List.of(
                run.problems(), // first, because they explain why other results are unknown
                run.events(),
                replicas,
                () -> systemCheckers.get().stream()
                        .map(checking::checkFromStart)
                        .toList(),
                () -> List.of(recording.coverage.finish()),
                recording.incidents,
                () -> failedTest)); // last, because a failure of the system may explain that of the test
    }

    /** Stores an interactive run, whose workload has just ended, as the run that replays it. */
    void storeAsReplay() {
        TestSpec changes = TestSpec.EMPTY
                .with(
                        TestKey.TIME_LIMIT,
                        Duration.ofSeconds(
                                Duration.ofNanos(run.events().nanos()).toSeconds() + 1))
                .withPlan(new FaultPlan.Reference(directory.faultsFile().toString()));
        info = RunFacts.asReplay(info, changes);
        directory.writeTest(run.configuration().test().overriddenBy(changes));
    }

    /** Adds the result of the user's own code. Without a workload, it is the reason for a valid verdict. */
    void addTestResult(CheckResult result) {
        if (result.verdict() == Verdict.INVALID) {
            failedTest = List.of(result);
        } else {
            run.problems().add(result);
        }
    }

    /** Makes {@link #check} compare the replicas, whose final states have been recorded. */
    void compareReplicas() {
        replicas.settled();
    }

    /** Returns what the checkers have found, and the problems. Call this once, after the recording has closed. */
    Observed check(boolean failedFast) {
        run.progress().enter(Phase.CHECKING);
        run.progressLog().accept("checking " + Formats.count(recording.activity.invocations(), "operation"));
        run.events().failure().ifPresent(reason -> run.problems().add(Problem.Kind.HARNESS, reason));
        return run.problems().observed(recording.checking.finish(), failedFast);
    }

    private void collectNotes(CheckResult result) {
        notes.addAll(run.problems().notes());
        Statistics.untested(result).ifPresent(notes::add);
        recorder.problem().filter(any -> recorder.writeFailure().isEmpty()).ifPresent(notes::add);
        run.events().describeSlowdown().ifPresent(notes::add);
        directory
                .history()
                .describeMissing()
                .ifPresent(missing -> notes.add(missing + "; the run cannot be checked again"));
        recording.cluster.resources().describeGrowth().forEach(notes::add);
        NodeLogScan.notes(directory.path()).forEach(notes::add);
        notes.addAll(run.configuration().system().deviations(run.configuration().settings()));
    }

    /** Stores the result at once, so that it remains whatever follows, and then reaches the verdict. */
    RunOutcome write(Observed checked, Baseline baseline) {
        run.progress().enter(Phase.REPORTING);
        info = info.endedAt(Instant.now());
        collectNotes(checked.checks());
        Observed observed = recorder.writeFailure().map(checked::withUnwritten).orElse(checked);
        Optional<DatabaseProvider> system = Optional.of(run.configuration().system());
        try {
            directory.writeInfo(info);
            directory.writeVerdict(Judge.run(observed, CheckedRun.target(info, system)), notes);
        } catch (RunStoreException e) {
            observed = observed.withUnwritten(String.valueOf(e.getMessage()));
        }
        OnlineChecking.Options options = recording.checking.options();
        return new CheckedRun(
                        record(observed.checks()),
                        recorder,
                        system,
                        system,
                        options.checkers(),
                        options.budget(),
                        observed,
                        Failure::comparison)
                .conclude(directory, baseline, run.progressLog());
    }

    private RunRecord record(CheckResult result) {
        Activity aggregates;
        History history;
        if (recorder.inMemory()) {
            history = recorder.history();
            aggregates = Aggregates.of(history, info); // knows the length of the run, and so picks finer time slices
        } else {
            aggregates = recording.activity.build();
            history = excerpt(aggregates, result);
        }
        ClusterLog cluster = recording.cluster;
        return new RunRecord(
                info,
                history,
                cluster.faults(),
                result,
                notes,
                cluster.roles(),
                directory.readTraffic(result, cluster.faults()),
                aggregates,
                cluster.resources(),
                directory.readEvents(info, result, logFormat),
                null);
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
