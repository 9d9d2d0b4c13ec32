package io.schism.core.spi.run;

import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.application.ApplicationProvider;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.InputRefused;
import io.schism.api.spi.system.LoggedSettings;
import io.schism.base.InputException;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.CheckResult;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.checkers.raft.RaftEvent;
import io.schism.core.internal.faults.CoverageFeedback;
import io.schism.core.internal.logs.SettingsComparison;
import io.schism.core.internal.replica.ReplicaWatch;
import io.schism.core.internal.supervisor.LinkageWatch;
import io.schism.core.internal.supervisor.ResourceWatch;
import io.schism.core.internal.supervisor.Supervisor;
import io.schism.core.spi.engine.Clock;
import io.schism.core.spi.engine.Engine;
import io.schism.core.spi.jvm.Heap;
import io.schism.core.spi.jvm.JvmWatchdog;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunFacts;
import io.schism.core.spi.recording.HarnessFailed;
import io.schism.core.spi.recording.RunRecording;
import io.schism.core.spi.recording.SecretSweep;
import io.schism.core.spi.recording.StallDetector;
import io.schism.core.spi.run.RunProgress.Phase;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.nemesis.spi.run.Nemesis;
import io.schism.nemesis.spi.run.NemesisSummary;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunLock;
import io.schism.results.spi.store.RunStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes one test run from setup to verdict. Call {@link #execute} once. {@link #stop}, {@link #progress} and
 * {@link #cluster} are thread-safe.
 */
public final class TestRun {
    private static final int MAX_SKIP_NOTES = 3;

    private final RunContext run;
    private final ClientLoad load;
    private final FailFast failFast;
    private final RealTimeScope scope;
    private final AtomicReference<@Nullable InputRefused> firstRefusal = new AtomicReference<>();
    private Baseline baseline = Baseline.EMPTY;
    private Consumer<RaftEvent> raftObserver = event -> {};
    private Optional<Companion> companion = Optional.empty();
    private volatile @Nullable Thread runner;
    private volatile @Nullable LiveCluster cluster;

    /**
     * Prepares a run without starting nodes or writing files. It may pull an image and query its version.
     *
     * @param progressLog receives one-line progress messages
     * @throws UsageException if the configuration is invalid
     * @throws EnvironmentException if a required binary or image is missing
     */
    public TestRun(RunConfiguration configuration, Consumer<String> progressLog) {
        this(configuration, progressLog, false);
    }

    /**
     * Prepares a run whose faults are not scheduled, but {@linkplain LiveCluster#inject injected on request}. The
     * configuration's faults are those on offer. The run lasts until its workload's generator is exhausted, and is then
     * stored as the run that replays it: {@code --time-limit} and {@code --plan} are added to its command line.
     *
     * @see #TestRun(RunConfiguration, Consumer)
     */
    public static TestRun interactive(RunConfiguration configuration, Consumer<String> progressLog) {
        return new TestRun(configuration, progressLog, true);
    }

    private TestRun(RunConfiguration configuration, Consumer<String> progressLog, boolean interactive) {
        this.run = RunContext.of(configuration, line -> progressLog.accept(Secrets.maskOutput(line)), interactive);
        this.load = new ClientLoad(run);
        this.failFast = new FailFast(run);
        this.scope = new RealTimeScope(configuration);
        run.events().subscribeDirect(InputRefused.class, this::stopAt);
    }

    /**
     * Executes the run and returns after teardown and checking.
     *
     * @throws UsageException if a fault is unavailable, which removes the run directory, if the user's adapter
     *     cannot perform an operation, or if the user's generator throws
     * @throws EnvironmentException if the cluster cannot be set up or does not become ready; the node logs remain in
     *     the run directory
     */
    public RunOutcome execute() {
        runner = Thread.currentThread();
        RunInfo info = RunFacts.of(configuration(), run.system(), load.concurrency());
        RunDirectory directory = RunStore.at(configuration().runs()).create(info);
        try (RunLock lock = RunLock.hold(directory.path());
                SecretSweep sweep = SecretSweep.start(directory.path(), run.progressLog())) {
            return execute(info, directory, sweep);
        }
    }

    private RunOutcome execute(RunInfo info, RunDirectory directory, SecretSweep sweep) {
        directory.writeTest(configuration().test());
        run.progressLog()
                .accept("run " + directory.path() + ", seed " + configuration().seed());
        run.events().start();

        Deployment deployment = new Deployment(run, directory);

        RunRecording recording;
        try {
            deployment.prepare(raftObserver);
            deployment.start();

            load.prepare(deployment.environment());
            load.tryOperations(deployment.environment());
            run.calibrate(load.calibration(deployment.startTime()), deployment.controls(), () -> {
                load.refit();
                deployment.fitFaults();
            });
            RunInfo calibrated = RunFacts.withTimings(info, configuration());
            RunInfo started = RunFacts.ofStarted(calibrated, run.system(), deployment.versions());
            recording = new RunRecording(run.events(), directory, started, load.checking(), Clock.startingNow());
        } catch (RuntimeException | Error failure) {
            deployment.abandon(failure);
            throw failure;
        }

        // Now that there is a history, a failure becomes part of the verdict instead of being thrown.
        RunConclusion conclusion = new RunConclusion(run, recording, deployment::systemCheckers);
        try (recording;
                StallDetector stalls = StallDetector.start(events());
                deployment) {
            LinkageWatch linkage = LinkageWatch.start(events(), deployment.environment(), run.system(), load::stop);
            if (load.served()) {
                linkage.tolerateStartup(deployment::watchLogs).ifPresent(events()::note);
            } else {
                deployment.watchLogs();
            }
            scope.started(run.planning().capabilities(deployment.environment(), deployment.controls()));
            exercise(deployment, recording, conclusion, linkage);
        } catch (RuntimeException | Error failure) {
            run.abort(failure);
        }
        Optional<InputException> mistake = load.finish();
        sweep.catchUp();
        compareSettings(directory, info.nodes());
        Observed observed = scope.addTo(
                failFast.confirm(conclusion.check(failedFast())),
                recording.checking.options().checkers());
        RunOutcome outcome = conclusion.write(configuration().limits().addTo(observed), baseline);
        // A violation comes first, because the state that it left may have made the generator throw.
        if (mistake.isPresent() && outcome.result().verdict() != Verdict.INVALID) {
            throw mistake.get();
        }
        return outcome;
    }

    /** Runs the workload under faults, heals them, and tests the recovery. */
    private void exercise(
            Deployment deployment, RunRecording recording, RunConclusion conclusion, LinkageWatch linkage) {
        Environment environment = deployment.environment();
        JvmWatchdog watchdog =
                JvmWatchdog.start(() -> progress().phase() == Phase.RUNNING && Heap.nearlyFull(), load::stop);
        BooleanSupplier broken = () -> environment.lossReason().isPresent()
                || watchdog.threadDied()
                || firstRefusal.get() != null
                || linkage.failure().isPresent();
        try (watchdog;
                ResourceWatch resources = deployment.watchResources();
                Supervisor supervisor = deployment.supervise(recording.incidents, linkage);
                Engine clients = load.connect(environment, recording);
                Nemesis nemesis = run.planning().nemesis(deployment.controls());
                @Nullable ReplicaWatch replicas = deployment.watchReplicas()) {
            run.progressLog().accept("running " + configuration().workload() + " " + deployment.describeFaults());
            cluster = new LiveCluster(run, deployment, recording, nemesis);
            if (!baseline.entries().isEmpty() || configuration().system() instanceof ApplicationProvider) {
                failFast.reviewWith(violated -> recording
                        .checkSoFar(violated, configuration().system())
                        .decide(baseline, problem -> {
                            throw new IllegalStateException(problem);
                        })
                        .findings());
            }
            RunRecovery recovery = new RunRecovery(run, recording, supervisor);
            recovery.watch(run.system(), environment, clients);
            deployment.controls().sharedBuilds().referee(recovery.referee(() -> endsEarly() || broken.getAsBoolean()));
            progress().enter(Phase.RUNNING);
            failFast.workloadStarted();
            run.planning().reportSlowFailover(deployment.controls(), run.progressLog());
            run.planning()
                    .start(
                            nemesis,
                            new CoverageFeedback(
                                    events(), recording.coverage, recording.nodes, clients, recovery::awaitAdvance));
            companion.ifPresent(code -> code.started(cluster().orElseThrow()));
            load.runMainPhase(clients, () -> endsEarly() || nemesis.finished());
            companion.map(Companion::await).ifPresent(conclusion::addTestResult);
            if (run.planning().interactive()) {
                conclusion.storeAsReplay();
            }

            heal(nemesis, recovery);
            if (broken.getAsBoolean()) {
                return;
            }
            recovery.healed(nemesis.summary());
            if (load.awaitsConvergence()) {
                recovery.restartPossiblyHalted();
            }
            recovery.awaitReady();
            if (broken.getAsBoolean()) {
                return;
            }

            load.runFinalReads(clients, failedFast());
            if (replicas != null) {
                recovery.awaitReplicas(replicas);
                conclusion.compareReplicas();
            }
            if (!run.planning().interactive() && !failedFast()) {
                deployment.inspect();
                recovery.probeOutages(load.probe(environment));
            } else {
                recovery.checkMembers();
            }
        } finally {
            watchdog.memoryShortage(recording.checking.buffering()).ifPresent(run.problems()::harnessFailed);
            failFast.conclude(environment, events());
            watchdog.failure().ifPresent(failure -> HarnessFailed.publish(events(), failure));
            linkage.failure()
                    .ifPresent(failure -> events().publish(new HarnessFailed(
                            failure.time(), failure.message().get())));
            Optional.ofNullable(firstRefusal.get())
                    .ifPresent(refusal -> events().publish(new HarnessFailed(refusal.time(), refusal.message())));
        }
    }

    /** Asks the servers' logs whether the user's settings were in force. */
    private void compareSettings(RunDirectory directory, List<String> nodes) {
        if (configuration().get(TestKey.KEEP_SETTINGS) && run.system() instanceof LoggedSettings system) {
            SettingsComparison.of(system, directory.path(), nodes).ifPresent(comparison -> {
                comparison.problem().ifPresent(reason -> run.problems().add(Problem.Kind.SHORTFALL, reason));
                scope.add(comparison.scope());
                run.progressLog().accept(comparison.describe());
            });
        }
    }

    private void stopAt(InputRefused refusal) {
        if (firstRefusal.compareAndSet(null, refusal)) {
            var _ = load.stop();
        }
    }

    private boolean endsEarly() {
        return failedFast() || companion.filter(Companion::failed).isPresent();
    }

    private void heal(Nemesis nemesis, RunRecovery recovery) {
        progress().enter(Phase.HEALING);
        nemesis.stop();
        if (!progress().stopped()) {
            nemesis.retryHealing(recovery::restartHalted);
        }
        NemesisSummary summary = nemesis.summary().plus(cluster().orElseThrow().faultsOnInstances());
        run.problems().faults(summary);
        nemesis.notes().forEach(events()::note);
        scope.healed(
                summary,
                !endsEarly() && !progress().stopped() && !run.planning().interactive());
        if (!endsEarly()) {
            run.planning().missing(summary).ifPresent(scope::missed);
            List<String> skipped = summary.describeSkipped();
            int shown = skipped.size() > MAX_SKIP_NOTES ? MAX_SKIP_NOTES - 1 : skipped.size();
            skipped.subList(0, shown).forEach(faults -> events().note("skipped " + faults));
            if (shown < skipped.size()) {
                events().note("faults were skipped for " + (skipped.size() - shown)
                        + " more reasons; see faults.jsonl");
            }
        }
    }

    /**
     * Stops the run early. {@link #execute} then heals the faults and checks the history so far, or throws if the
     * cluster is still starting.
     */
    public void stop() {
        progress().stop();
        Thread thread = runner;
        if (!load.stop() && thread != null) {
            thread.interrupt();
        }
    }

    /**
     * Applies a baseline to the verdict, and makes {@code --fail-fast} continue past the failures that it accepts. Does
     * not change the result of the checkers. Call this before {@link #execute}.
     */
    public void accept(Baseline accepted) {
        baseline = accepted;
    }

    /**
     * Adds an observer of the decoded Raft events, which are too many for {@link #events}. Call this before
     * {@link #execute}.
     *
     * @param observer called on the decoder's thread, which it must not block; never called if the run decodes nothing
     */
    public void observeRaft(Consumer<RaftEvent> observer) {
        raftObserver = raftObserver.andThen(observer);
    }

    /** Code that runs beside the workload. Its methods are called on the run's thread. */
    public interface Companion {
        /** Reports that the cluster is ready, and accepts faults. */
        void started(LiveCluster cluster);

        /** Returns whether the code has failed, which ends the workload early. */
        boolean failed();

        /** Blocks until the faults may be healed, and returns the code's part of the verdict. */
        CheckResult await();
    }

    /**
     * Makes the run wait for other code, which may {@linkplain LiveCluster#inject inject} any fault beside the
     * scheduled ones. Call this before {@link #execute}.
     */
    public void accompany(Companion code) {
        companion = Optional.of(code);
        run.planning().acceptRequests();
    }

    /** Returns the events of the run. Subscribe before {@link #execute} to receive all of them. */
    public EventStream events() {
        return run.events();
    }

    /** Returns whether {@code --fail-fast} ended the workload before its time limit. */
    boolean failedFast() {
        return failFast.triggered();
    }

    /** Returns the live status of the run. */
    public RunProgress progress() {
        return run.progress();
    }

    /** Returns the configuration of the run. Its default timings may grow until the workload starts. */
    public RunConfiguration configuration() {
        return run.configuration();
    }

    /** Returns the cluster, or empty until the workload starts. */
    public Optional<LiveCluster> cluster() {
        return Optional.ofNullable(cluster);
    }
}
