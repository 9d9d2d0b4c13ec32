package io.schism.nightly.internal.shrink;

import io.schism.api.spi.environment.Placement;
import io.schism.api.system.DatabaseProvider;
import io.schism.base.InputException;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.options.Jobs;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.LockStepService;
import io.schism.nightly.internal.replay.InjectedFault;
import io.schism.nightly.internal.replay.RecordedIncident;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.Expectation;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Searches in lock-step for the failure of a real-time run, because a schedule replays exactly and a plan does not.
 * Call {@link #run} once. {@link #stop} is thread-safe.
 */
public final class LockStepShrinker {
    private static final int RECENT_FAULTS = 4;

    private final Plugins plugins;
    private final RecordedIncident incident;
    private final Path run;
    private final TestSpec cluster;
    private final Consumer<String> progress;
    private volatile Runnable stopSearch = () -> {};
    private volatile boolean stopped;

    /** Prepares a search with the binary and the settings of {@code cluster}, never those that the run has recorded. */
    LockStepShrinker(
            Plugins plugins, RecordedIncident incident, Path run, TestSpec cluster, Consumer<String> progress) {
        this.plugins = plugins;
        this.incident = incident;
        this.run = run;
        this.cluster = cluster.without(TestKey.DATA);
        this.progress = progress;
    }

    /** Takes at most about half of a budget. Returns empty if it has found no schedule that replays exactly. */
    public Optional<RunShrinker.Result> run(Duration budget, Jobs jobs) throws IOException {
        RunInfo info = incident.info();
        DatabaseProvider system = plugins.system(incident.system());
        Optional<LockStepService> search = LockStepService.installed().filter(lockStep -> lockStep.supports(system));
        // Lock-step cannot start the servers of an image or a remote host. If trials.jsonl exists, an earlier
        // command has begun to shrink in real time, and this one resumes it.
        if (search.isEmpty()
                || Files.exists(run.resolve("shrunk/trials.jsonl"))
                || info.test().has(TestKey.ENDPOINTS)
                || plugins.environments().stream()
                        .noneMatch(environment -> environment.name().equals(info.environment())
                                && environment.placement() == Placement.PROCESSES)) {
            return Optional.empty();
        }
        Expectation expected = incident.whole().expected();
        List<FaultPeriod> faults = incident.faultsBeforeViolation().stream()
                .map(InjectedFault::period)
                .toList();
        LockStepService.Clues clues = new LockStepService.Clues(
                cluster.find(TestKey.BINARY),
                cluster.get(TestKey.SET),
                info.seed(),
                expected.guarantee(),
                !expected.bug().isEmpty(),
                incident.functions(),
                faults.subList(Math.max(0, faults.size() - RECENT_FAULTS), faults.size()));
        Duration limit = budget.dividedBy(4);
        progress.accept("searching in lock-step for the same kind of violation (" + expected.guarantee()
                + "), for up to " + Formats.duration(limit.toNanos()));
        Optional<LockStepService.Found> found;
        try {
            found = search.get().search(system, clues, RunShrinker.trialsIn(run), limit, jobs, this::started);
        } catch (InputException e) {
            progress.accept("  skipped: " + e.getMessage());
            return Optional.empty();
        }
        if (found.isEmpty()
                || found.get().replays().isEmpty()
                || found.get().replays().contains(false)) {
            progress.accept(found.map(flaky -> "  " + flaky.file() + " has failed, but is not known to replay exactly")
                    .orElse("  no episode had it"));
            return Optional.empty();
        }
        LockStepService.Found schedule = found.get();
        Path file = run.resolve("shrunk/reproducer-" + incident.id() + ".schedule");
        AtomicFile.write(file, Files.readString(schedule.file()));
        return Optional.of(new RunShrinker.Result(
                Optional.of(file),
                List.of(
                        "shrunk  " + Formats.count(schedule.steps(), "step") + " in lock-step: " + schedule.violation(),
                        "rate    failed in " + schedule.replays().size() + " of "
                                + Formats.count(schedule.replays().size(), "replay"),
                        "file    " + file,
                        "replay  " + CommandLine.replayOnSameBuild(plugins.path(), cluster, file.toString()),
                        "If this violation has another cause than that of the run, shrink again with --real-time.")));
    }

    private void started(Runnable stop) {
        stopSearch = stop;
        if (stopped) {
            stop.run();
        }
    }

    /** Stops the search. */
    public void stop() {
        stopped = true;
        stopSearch.run();
    }

    /** Returns whether {@link #stop} was called. */
    public boolean stopped() {
        return stopped;
    }
}
