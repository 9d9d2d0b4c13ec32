package io.schism.core.spi.recording;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.event.RunEvent.FaultChanged;
import io.schism.api.spi.event.RunEvent.HistoryStarted;
import io.schism.api.spi.event.RunEvent.OperationRecorded;
import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.CombinedCheck;
import io.schism.checkers.spi.check.CombinedChecker;
import io.schism.checkers.spi.liveness.MemberOutages;
import io.schism.checkers.spi.liveness.Outages;
import io.schism.core.internal.coverage.ClusterEvents;
import io.schism.core.internal.coverage.CoverageCheck;
import io.schism.core.internal.event.EventBus;
import io.schism.core.internal.recognition.Excerpt;
import io.schism.core.internal.supervisor.IncidentLog;
import io.schism.core.spi.engine.Clock;
import io.schism.core.spi.engine.Recorder;
import io.schism.core.spi.engine.Segments;
import io.schism.core.spi.verdict.CheckedRun;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.metrics.Aggregates;
import io.schism.results.spi.run.Activity;
import io.schism.results.spi.run.Resources;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.run.Traffic;
import io.schism.results.spi.store.ClusterLog;
import io.schism.results.spi.store.RunDirectory;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;

/** Connects the subscribers that store, count and check the history of a run. Each of them is thread-safe. */
public final class RunRecording implements AutoCloseable {
    public final RunDirectory directory;
    public final RunInfo info;
    public final Recorder recorder;
    public final FaultRecorder faults;
    public final NodeFiles nodes;
    public final ClusterLog cluster;
    public final IncidentLog incidents;
    public final Aggregates.Builder activity;
    public final CoverageCheck coverage;
    public final Outages outages;
    public final MemberOutages memberOutages;
    public final UnsavedWrites unsaved = new UnsavedWrites();
    public final OnlineChecking checking;

    private final EventBus events;
    private boolean coverageFailed;

    /**
     * Opens the files and starts the clock of the run.
     *
     * @throws EnvironmentException if the history cannot be written
     */
    public RunRecording(
            EventBus events, RunDirectory directory, RunInfo parameters, OnlineChecking.Options options, Clock clock) {
        this.events = events;
        this.directory = directory;
        events.useClock(clock);
        info = parameters.withOrigin(Instant.now().minusNanos(clock.nanos()));
        directory.writeInfo(info);

        SegmentRetention retention = new SegmentRetention(events, directory);
        recorder = openHistory(new Segments(directory.history(), options.diskBudget(), retention), clock);
        faults = new FaultRecorder(events, info, recorder, directory.faultsFile());
        nodes = new NodeFiles(events, directory);
        cluster = ClusterEvents.follow(events);
        incidents = new IncidentLog(directory.incidentsFile());

        activity = Aggregates.builder(info);
        coverage = new CoverageCheck(
                info, () -> new ClusterEvents(cluster.faults(), cluster.roles(), nodes.installedSnapshots()));
        outages = new Outages(info::nodeOf);
        memberOutages = new MemberOutages(info::nodeOf);
        events.subscribeRequired(OperationRecorded.class, this::count);
        events.subscribeDirect(FaultChanged.class, event -> unsaved.record(event.fault(), recorder.size()));
        checking = new OnlineChecking(events, options, recorder, retention);
        events.publish(new HistoryStarted(events.nanos()));
    }

    private Recorder openHistory(Segments segments, Clock clock) {
        try {
            return Recorder.open(
                    directory.historyFile(),
                    clock,
                    info::nodeOf,
                    segments,
                    operation -> events.publish(new OperationRecorded(operation)));
        } catch (IOException e) {
            throw new EnvironmentException(
                    "cannot write " + directory.historyFile() + " (" + e.getMessage()
                            + "); specify a writable directory with --runs",
                    e);
        }
    }

    private void count(OperationRecorded event) {
        activity.accept(event.operation());
        try {
            coverage.accept(event.operation());
        } catch (RuntimeException e) {
            // No result depends on coverage, so its failure must not cost the verdict.
            if (!coverageFailed) {
                events.note("the coverage may be incomplete: " + e);
            }
            coverageFailed = true;
        }
        outages.accept(event.operation());
        memberOutages.accept(event.operation());
    }

    /**
     * Checks the history so far again, because a running check only says whether it has found a violation. Pending
     * operations count as indeterminate. Ends on an interrupt.
     *
     * @param violated names the checkers to run
     * @throws IllegalStateException if part of the history has been deleted
     */
    public CheckedRun checkSoFar(List<String> violated, DatabaseProvider system) {
        OnlineChecking.Options options = checking.options();
        boolean inMemory = recorder.inMemory();
        long size = recorder.size();
        HistoryArchive prefix = (from, to, consumer) -> recorder.read(from, Math.min(to, size), operation -> {
            if (Thread.currentThread().isInterrupted()) {
                throw new CancellationException("the workload has ended");
            }
            consumer.accept(operation);
        });
        List<Checker> suspects = options.checkers().stream()
                .filter(checker -> violated.contains(checker.name()))
                .toList();
        CombinedCheck check =
                new CombinedChecker("run", suspects, checking.alarms(Verdict.INVALID)).start(options.budget(), prefix);
        Aggregates.Builder builder = Aggregates.builder(info);
        List<Operation> operations = new ArrayList<>();
        prefix.read(0, size, operation -> {
            check.accept(operation);
            builder.accept(operation);
            if (inMemory) {
                operations.add(operation);
            }
        });
        Activity totals = builder.build();
        if (totals.size() < size) {
            throw new IllegalStateException("--disk-budget has deleted part of the history");
        }
        CheckResult result = check.finish();
        RunRecord run = new RunRecord(
                info,
                inMemory ? History.of(operations) : Excerpt.of(prefix, size, totals.nemesis(), result),
                cluster.faults(),
                result,
                List.of(),
                cluster.roles(),
                Traffic.NONE,
                totals,
                Resources.NONE,
                directory.readEvents(info, result, LogFormat.of(system)),
                null);
        return new CheckedRun(run, prefix, Optional.of(system), options.checkers(), options.budget());
    }

    /** Ends the history, closes all files even if one of them fails, and delivers the remaining events. */
    @Override
    public void close() {
        try (events;
                nodes;
                faults) {
            recorder.close();
        }
    }
}
