package io.schism.core.spi.run;

import io.schism.api.environment.Environment;
import io.schism.api.process.StateMachineCluster;
import io.schism.api.spi.client.AdapterException;
import io.schism.api.spi.client.OperationTrial;
import io.schism.api.spi.client.UserWorkload;
import io.schism.api.spi.event.RunEvent.OperationRecorded;
import io.schism.api.spi.system.CapabilityProbe;
import io.schism.api.system.ClientContext;
import io.schism.base.InputException;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.Budget;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.core.internal.load.FinalPhaseFeed;
import io.schism.core.internal.load.Preload;
import io.schism.core.spi.engine.Engine;
import io.schism.core.spi.engine.EngineOptions;
import io.schism.core.spi.engine.PhaseEnd;
import io.schism.core.spi.engine.Recorder;
import io.schism.core.spi.options.Calibration;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunFacts;
import io.schism.core.spi.recording.OnlineChecking;
import io.schism.core.spi.recording.RunRecording;
import io.schism.core.spi.run.RunProgress.Phase;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.spec.TestKey;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.Workload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.SessionFactory;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.spi.StatefulWorkload;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Drives the workload of a run through its phases. Only {@link #stop} is thread-safe. */
final class ClientLoad {
    /**
     * The margin by which the engine's call timeout exceeds the client's. The client should time out first, because its
     * error is more informative.
     */
    private static final Duration CALL_GRACE = Duration.ofSeconds(2);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);

    private final RunContext run;
    private final Workload workload;
    private final CheckerOptions guarantee;
    private WorkloadOptions options;
    private FinalPhaseFeed finalPhase;
    private Preload preload = Preload.NONE;
    private Optional<OperationTrial.Result> trial = Optional.empty();
    private volatile @Nullable Engine engine;
    private volatile boolean stopped;

    ClientLoad(RunContext run) {
        this.run = run;
        RunConfiguration configuration = run.configuration();
        Workload selected = configuration.selectedWorkload();
        this.workload = selected instanceof StatefulWorkload stateful ? stateful.newRun() : selected;
        this.guarantee = RunFacts.guarantee(configuration);
        this.options = RunFacts.workload(configuration, run.system());
        this.finalPhase = new FinalPhaseFeed(workload.finalPhase(options));
        // Fail early if the workload rejects these options.
        var _ = workload.generator(options).next(Context.of(options.concurrency(), options.seed()));
    }

    int concurrency() {
        return options.concurrency();
    }

    /** Narrows the workload to what the server of a ready cluster implements, and preloads it. */
    void prepare(Environment environment) {
        if (run.system() instanceof CapabilityProbe probe) {
            ClientContext context =
                    ClientContext.of(environment, environment.nodes().get(0), PROBE_TIMEOUT);
            run.problems().notTested(probe.probe(context.forWorkload(workload.name())));
            RunFacts.requireCapabilities(workload, run.system());
            refit();
        }
        // After the probe, which may confine the sessions to a prefix, and would take this data for the user's.
        long bytes = run.configuration().get(TestKey.PRELOAD);
        if (bytes > 0) {
            run.progress().enter(Phase.PRELOADING);
            run.progressLog().accept("preloading " + Formats.bytes(bytes));
            preload = Preload.write(sessions(environment, Preload.CALL_TIMEOUT), bytes);
        }
        workload.warmUp(sessions(environment, PROBE_TIMEOUT));
        workload.untested(options).ifPresent(run.events()::note);
        run.events().subscribeRequired(OperationRecorded.class, event -> finalPhase.onOperation(event.operation()));
    }

    /** Derives the options again, from what is known now. Call this before any operation is recorded. */
    void refit() {
        options = RunFacts.workload(run.configuration(), run.system());
        finalPhase = new FinalPhaseFeed(workload.finalPhase(options));
    }

    /** Returns how slow the cluster is, given the time that its nodes took to become ready. */
    Calibration calibration(Duration untilReady) {
        Optional<OperationTrial.Speed> speed = trial.flatMap(OperationTrial.Result::speed);
        return new Calibration(
                untilReady.plus(speed.map(OperationTrial.Speed::untilServed).orElse(Duration.ZERO)),
                speed.map(OperationTrial.Speed::latency));
    }

    /**
     * Tries each operation of a user's adapter. The run's clock has not started, so this does not move any fault.
     *
     * @throws AdapterException if the adapter fails
     */
    void tryOperations(Environment environment) {
        Workload tried = workload instanceof PacedWorkload paced ? paced.original() : workload;
        // The typed client of a state machine is Schism's own, so its errors are the system's.
        if (tried instanceof UserWorkload
                || (OperationTrial.supports(tried) && !(run.configuration().system() instanceof StateMachineCluster))) {
            run.progressLog().accept("trying each operation of " + workload.name());
            OperationTrial.Result result = new OperationTrial(
                            environment,
                            run.system(),
                            tried,
                            run.configuration().callTimeout())
                    .extendingTimeoutTo(run.configuration().longestCallTimeout())
                    .run(options, run.configuration().readyTimeout());
            result.unserved().ifPresent(reason -> run.problems().add(Problem.Kind.WORKLOAD, reason));
            trial = Optional.of(result);
        }
    }

    /** Returns false if the cluster has failed to serve an operation that was tried. */
    boolean served() {
        return trial.flatMap(OperationTrial.Result::unserved).isEmpty();
    }

    /** Returns how the prepared workload is checked. */
    OnlineChecking.Options checking() {
        return new OnlineChecking.Options(
                workload.runCheckers(options, guarantee),
                Budget.ofDefaults().withTime(run.configuration().checkBudget()),
                run.configuration().timeLimit(),
                run.configuration().get(TestKey.DISK_BUDGET));
    }

    /** Creates the engine for the main phase and the final reads. The caller closes it. */
    Engine connect(Environment environment, RunRecording recording) {
        Engine created = newEngine(environment, recording.recorder);
        engine = created;
        if (stopped) {
            created.stop();
        }
        run.progress().follow(created);
        created.steerBy(() -> run.planning().withAwaited(recording.coverage.lackingLoad()));
        environment.onLoss(() -> {
            environment
                    .lossReason()
                    .ifPresent(reason -> run.progressLog().accept("lost contact with the cluster: " + reason));
            created.stop();
        });
        return created;
    }

    /** Runs the main phase until the workload ends or {@code done} holds. */
    void runMainPhase(Engine clients, BooleanSupplier done) {
        trial.stream()
                .flatMap(result -> result.calls().stream())
                .forEach(call -> clients.adopt(call.node(), call.invocation(), call.outcome()));
        ended(clients.run(
                trial.map(result -> pace(result.rest())).orElseGet(() -> workload.pacedGenerator(options)),
                () -> run.events().behind() || run.planning().idle().clientsPaused(),
                done));
    }

    private Generator pace(Generator operations) {
        return workload instanceof PacedWorkload paced ? paced.pace(operations, options) : options.pace(operations);
    }

    /** Returns whether the guarantee allows stale reads, so that the final reads demand that the replicas converge. */
    boolean awaitsConvergence() {
        return !workload.settleTime(guarantee).isZero();
    }

    /** Runs the final phase or, after a violation, only its {@linkplain FinalPhase#finalReads reads}. */
    void runFinalReads(Engine clients, boolean failedFast) {
        run.progress().enter(Phase.FINAL_READS);
        run.events().catchUp();
        Duration settleTime = workload.settleTime(guarantee);
        if (!settleTime.isZero()) {
            run.progressLog().accept("waiting " + settleTime.toSeconds() + " s for the replicas to converge");
            ended(clients.run(Generators.sleep(settleTime)));
        }
        FinalPhase phase = finalPhase.end();
        Generator finalReads = failedFast ? phase.finalReads() : phase.generator();
        Duration timeout =
                workload.finalPhaseTimeout().multipliedBy(run.configuration().timeScale());
        Deadline deadline = Deadline.after(timeout);
        ended(clients.run(Generators.timeLimit(timeout, finalReads)));
        if (deadline.passed()) {
            run.events().note("the final reads did not finish within " + timeout.toSeconds() + " s");
        }
    }

    RunRecovery.Probe probe(Environment environment) {
        return (recorder, done) -> {
            try (Engine probe = newEngine(environment, recorder)) {
                return probe.run(workload.pacedGenerator(options), () -> false, done);
            }
        };
    }

    /** Ends the current phase, or the first one as soon as it starts. Returns whether the clients exist yet. */
    boolean stop() {
        stopped = true;
        Engine current = engine;
        if (current != null) {
            current.stop();
        }
        return current != null;
    }

    /** Releases the workload. Returns the failure of the user's own code, which prevents a valid verdict. */
    Optional<InputException> finish() {
        try {
            if (workload instanceof StatefulWorkload stateful) {
                stateful.close();
                stateful.problem().ifPresent(problem -> run.problems().add(Problem.Kind.WORKLOAD, problem));
            }
            return Optional.empty();
        } catch (InputException e) {
            run.problems().add(Problem.Kind.WORKLOAD, String.valueOf(e.getMessage()));
            return Optional.of(e);
        }
    }

    private void ended(PhaseEnd end) {
        run.problems().phaseEnded(end, run.progress(), run.configuration().timeLimit());
    }

    private Engine newEngine(Environment environment, Recorder recorder) {
        EngineOptions limits = EngineOptions.of(
                        options.concurrency(), run.configuration().seed())
                .withCallLimit(run.configuration().callTimeout().plus(CALL_GRACE));
        return new Engine(
                workload, preload.hide(sessions(environment, run.configuration().callTimeout())), limits, recorder);
    }

    private SessionFactory sessions(Environment environment, Duration timeout) {
        return ClientContext.sessions(run.system(), environment, workload.name(), timeout);
    }
}
