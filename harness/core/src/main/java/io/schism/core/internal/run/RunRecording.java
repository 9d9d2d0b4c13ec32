package io.schism.core.internal.run;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.event.RunEvent.FaultChanged;
import io.schism.api.event.RunEvent.HistoryStarted;
import io.schism.api.event.RunEvent.OperationRecorded;
import io.schism.checkers.spi.liveness.Outages;
import io.schism.core.internal.coverage.ClusterEvents;
import io.schism.core.internal.coverage.CoverageCheck;
import io.schism.core.internal.engine.Clock;
import io.schism.core.internal.engine.Recorder;
import io.schism.core.internal.engine.Segments;
import io.schism.core.internal.event.EventBus;
import io.schism.core.internal.replica.RoleFile;
import io.schism.core.internal.supervisor.IncidentLog;
import io.schism.results.RunInfo;
import io.schism.results.internal.metrics.Activity;
import io.schism.results.internal.store.RunDirectory;
import java.io.IOException;
import java.time.Instant;

/** Connects the subscribers that store, count and check the history of a run. Each of them is thread-safe. */
final class RunRecording implements AutoCloseable {
    final RunDirectory directory;
    final RunInfo info;
    final Recorder recorder;
    final FaultRecorder faults;
    final RoleFile roles;
    final IncidentLog incidents;
    final Activity.Builder activity;
    final CoverageCheck coverage;
    final Outages outages;
    final UnsavedWrites unsaved = new UnsavedWrites();
    final OnlineChecking checking;

    private final EventBus events;
    private final SampleFiles samples;
    private boolean totalsFailed;

    /**
     * Opens the files and starts the clock of the run.
     *
     * @throws EnvironmentException if the history cannot be written
     */
    RunRecording(
            EventBus events, RunDirectory directory, RunInfo parameters, OnlineChecking.Options options, Clock clock) {
        this.events = events;
        this.directory = directory;
        events.useClock(clock);
        info = parameters.withOrigin(Instant.now().minusNanos(clock.nanos()));
        directory.writeInfo(info);

        SegmentRetention retention = new SegmentRetention(events, directory);
        recorder = openHistory(new Segments(directory.history(), options.diskBudget(), retention), clock);
        faults = new FaultRecorder(events, info, recorder, directory.faultsFile());
        roles = new RoleFile(events, directory.rolesFile());
        samples = new SampleFiles(events, directory);
        incidents = new IncidentLog(directory.incidentsFile());

        activity = Activity.builder(info);
        coverage = new CoverageCheck(
                info,
                () -> new ClusterEvents(directory.readRecentFaults(), directory.readRecentRoles(), null),
                () -> new ClusterEvents(directory.readFaults(), directory.readRoles(), roles.installedSnapshots()));
        outages = new Outages(info::nodeOf);
        events.subscribeRequired(OperationRecorded.class, this::count);
        events.subscribeDirect(FaultChanged.class, event -> unsaved.record(event.fault(), recorder.size()));
        checking = new OnlineChecking(events, options, recorder, activity::nemesisHistory, incidents, retention);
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
        try {
            activity.accept(event.operation());
            coverage.accept(event.operation());
        } catch (RuntimeException e) {
            // These only serve the report, so their failure must not cost the verdict.
            if (!totalsFailed) {
                events.note("the report's totals or coverage may be incomplete: " + e);
            }
            totalsFailed = true;
        }
        outages.accept(event.operation());
    }

    /** Ends the history, closes all files even if one of them fails, and delivers the remaining events. */
    @Override
    public void close() {
        try (events;
                roles;
                samples;
                faults) {
            recorder.close();
        }
    }
}
