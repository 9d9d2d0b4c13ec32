package io.schism.nightly.internal.execute;

import io.schism.base.spi.thread.DaemonThread;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.budget.TimeBudget;
import io.schism.nightly.internal.execute.CampaignJob.Assignment;
import io.schism.nightly.internal.execute.CampaignJob.Attempt;
import io.schism.nightly.internal.plan.PinnedBuilds;
import io.schism.nightly.internal.plan.PlannedRun;
import io.schism.nightly.internal.process.ConcurrentRuns;
import io.schism.nightly.internal.process.MachineCapacity;
import io.schism.nightly.internal.process.Overloads;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Purpose;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Lets the first attempts of planned runs share the machine. Retries, trials and shrinking get all of it, because they
 * decide what counts against the system.
 *
 * <p>The threads of the jobs only wait for their processes. The campaign's thread prepares and records every run, so
 * its state needs no lock. Only {@link #stop} is thread-safe.
 */
final class JobScheduler {
    /** Holds the directories of all jobs but the first, which uses that of the campaign. */
    private static final String JOBS = "jobs";

    private final Plugins plugins;
    private final CampaignDirectory campaignDirectory;
    private final RunExecutor executor;
    private final RunPreparer preparer;
    private final RunRecorder recorder;
    private final TimeBudget time;
    private final Gate gate;
    private final MachineCapacity capacity;
    private final ConcurrentRuns<Attempt> running;
    private final Map<Integer, CampaignJob> jobs = new ConcurrentHashMap<>();

    /** The recorded attempts that may need trials or a retry. */
    private final Queue<Assignment> unexamined = new ArrayDeque<>();

    private int completedRuns;

    JobScheduler(
            Plugins plugins,
            CampaignDirectory campaignDirectory,
            RunExecutor executor,
            RunPreparer preparer,
            RunRecorder recorder,
            TimeBudget time,
            Gate gate,
            MachineCapacity capacity) {
        this.plugins = plugins;
        this.campaignDirectory = campaignDirectory;
        this.executor = executor;
        this.preparer = preparer;
        this.recorder = recorder;
        this.time = time;
        this.gate = gate;
        this.capacity = capacity;
        running = new ConcurrentRuns<>(capacity);
        jobs.put(1, executor.firstJob());
    }

    private CampaignJob job(int number) {
        return jobs.computeIfAbsent(number, _ -> {
            Path directory = campaignDirectory.path().resolve(JOBS).resolve(Integer.toString(number));
            return new CampaignJob(executor.firstJob().runner().sibling(directory), CampaignDirectory.at(directory));
        });
    }

    /** Awaits and records the runs of a killed process, however many jobs it had. Those killed with it run again. */
    void adoptOrphans(Consumer<String> progress) {
        Path parent = campaignDirectory.path().resolve(JOBS);
        for (int number = 1; number == 1 || Files.isDirectory(parent.resolve(Integer.toString(number))); number++) {
            CampaignJob job = job(number);
            job.assignment().ifPresent(assignment -> adopt(job, assignment, progress));
        }
    }

    private void adopt(CampaignJob job, Assignment assignment, Consumer<String> progress) {
        if (campaignDirectory.runs().stream().noneMatch(assignment::isOf)) {
            progress.accept("collecting " + assignment.planned().workload() + " on "
                    + assignment.planned().target() + ", which was running when the campaign was killed");
            job.runner().stopAfter(time.stopped() ? Duration.ZERO : time.untilDeadline());
            // The machine's load was not measured while the campaign was down, so overload excuses no failure.
            job.runner()
                    .adopt(assignment.started())
                    .flatMap(outcome -> recorder.record(new Attempt(job, assignment, outcome), Overloads.NONE, gate))
                    .ifPresent(run -> completedRuns++);
        }
        job.release();
    }

    /**
     * Waits until a planned run may start, and meanwhile completes earlier ones.
     *
     * @return true if it is to be passed to {@link #start}, and false if it has the machine to itself
     */
    boolean awaitTurn(Purpose purpose, PlannedRun planned) {
        boolean shares = capacity.jobs().realTime() > 1 && allowsNeighbors(purpose, planned);
        examine();
        while (!(shares ? running.hasRoom() : running.isEmpty())) {
            recordNext();
            examine();
        }
        return shares;
    }

    private boolean allowsNeighbors(Purpose purpose, PlannedRun planned) {
        List<CampaignRun> runs = campaignDirectory.runs();
        return runs.stream().noneMatch(run -> run.purpose().equals(purpose)) && planned.allowsNeighbors(plugins, runs);
    }

    /** Starts a run in the background. A search gets the cores of one job. */
    void start(Purpose purpose, PlannedRun planned) {
        int number = running.freeJob();
        int episodes = Math.max(1, capacity.jobs().lockStep() / running.limit());
        running.start(number, preparer.prepare(job(number), preparer.assignment(purpose, planned), episodes, gate));
    }

    private void recordNext() {
        running.poll().ifPresent(ended -> {
            if (recorder.record(ended.result(), ended.overloads(), gate).isPresent()) {
                completedRuns++;
                unexamined.add(ended.result().assignment());
            }
        });
    }

    private void examine() {
        while (!unexamined.isEmpty()) {
            Assignment attempt = unexamined.remove();
            executor.retryIfNeeded(attempt.purpose(), attempt.planned(), gate, this::vacate);
        }
    }

    /** Awaits and records all runs, so that the caller has the machine to itself. Starts nothing. */
    void vacate() {
        while (!running.isEmpty()) {
            recordNext();
        }
    }

    /** Completes all runs, with their trials and retries. */
    void finish() {
        vacate();
        examine();
    }

    /** Records the remaining runs of a campaign whose build was replaced, unless they have used the replacement. */
    void finishAfterReplacement(Consumer<String> progress) {
        while (!running.isEmpty()) {
            try {
                recordNext();
            } catch (PinnedBuilds.ReplacedException e) {
                progress.accept("another run does not count: " + e.getMessage());
            }
        }
    }

    /** Returns how many of the runs that it has started or adopted count. */
    int completedRuns() {
        return completedRuns;
    }

    /** Stops all runs, and waits for their processes. */
    void stop() {
        DaemonThread.forEach("schism-stop", jobs.values(), job -> job.runner().stop());
    }
}
