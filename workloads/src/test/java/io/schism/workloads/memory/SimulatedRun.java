package io.schism.workloads.memory;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.Workload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Leases;
import io.schism.workloads.client.LockStore;
import io.schism.workloads.client.MultiVersionStore;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs a workload against an in-memory store under a deterministic scheduler. One process runs at a time, and at each
 * store call a seeded random choice picks the next, so calls interleave freely while the seed determines the history.
 * Each call takes 1 ms of simulated time. Single use.
 */
public final class SimulatedRun {
    private static final long CALL_NANOS = 1_000_000;
    private static final long STALL_TIMEOUT_NANOS = Duration.ofMinutes(10).toNanos();

    private final Workload workload;
    private final WorkloadOptions options;
    private final MemoryCluster cluster;
    private final Random random;
    private final List<Operation> history = new ArrayList<>();
    private final List<SimulatedProcess> actors = new ArrayList<>();
    private final Map<Thread, SimulatedProcess> byThread = new HashMap<>();
    private Context context;

    private SimulatedRun(Workload workload, WorkloadOptions options, MemoryCluster cluster) {
        this.workload = workload;
        this.options = options;
        this.cluster = cluster;
        this.random = new Random(options.seed());
        this.context = Context.of(options.concurrency(), options.seed());
    }

    /** Returns options for six processes at 200 operations per second, for 20 s of simulated time. */
    public static WorkloadOptions options(long seed) {
        return WorkloadOptions.builder()
                .nodes(3)
                .concurrency(6)
                .seed(seed)
                .operationsPerKey(200)
                .capabilities(Set.of(MultiVersionStore.class, LockStore.class, Leases.class))
                .extras(Set.of(Feature.PROGRESS))
                .timeLimit(Duration.ofSeconds(20))
                .build();
    }

    /** Runs the workload against the cluster and returns the combined result of its checkers. */
    public static CheckResult verdict(Workload workload, MemoryCluster cluster) {
        WorkloadOptions options = options(11);
        return check(workload, run(workload, options, cluster));
    }

    /** Returns the combined result of the workload's checkers for a history. */
    public static CheckResult check(Workload workload, History history) {
        List<CheckResult> results = new ArrayList<>();
        for (Checker checker : workload.checkers(CheckerOptions.ofDefaults())) {
            results.add(checker.check(history, Budget.ofDefaults()));
        }
        return CheckResult.compose("rehearsal", results);
    }

    /** Runs the workload, including its final phase, and returns the history. */
    public static History run(Workload workload, WorkloadOptions options, MemoryCluster cluster) {
        SimulatedRun simulation = new SimulatedRun(workload, options, cluster);
        simulation.begin();
        simulation.drive(workload.pacedGenerator(options));
        History main = History.of(simulation.history);
        cluster.endMainPhase();
        FinalPhase finalPhase = workload.finalPhase(options);
        main.operations().forEach(finalPhase::accept);
        simulation.drive(finalPhase.generator());
        return History.of(simulation.history);
    }

    private void begin() {
        for (int thread = 0; thread < options.concurrency(); thread++) {
            SimulatedProcess actor = new SimulatedProcess(workload.open(cluster, thread % options.nodes()));
            Thread worker = new Thread(actor, "actor-" + thread);
            worker.setDaemon(true);
            actors.add(actor);
            byThread.put(worker, actor);
            worker.start();
        }
        cluster.attachScheduler(
                () -> {
                    SimulatedProcess actor = byThread.get(Thread.currentThread());
                    if (actor != null) {
                        actor.pause();
                    }
                },
                () -> context.time());
    }

    private void drive(Generator generator) {
        Generator current = generator;
        long waiting = 0;
        while (waiting < STALL_TIMEOUT_NANOS) {
            Generator.Next step = current.next(context);
            @Nullable Operation planned = step instanceof Generator.Emit emit ? emit.operation() : null;
            List<Integer> busy = busy();
            boolean due = planned != null && planned.time() <= context.time();
            if (due && random.nextInt(busy.size() + 1) == 0) {
                current = ((Generator.Emit) step).rest().update(invoke(Objects.requireNonNull(planned)), planned);
                waiting = 0;
                continue;
            }
            current = step instanceof Generator.Pending pending ? pending.rest() : current;
            if (busy.isEmpty() && step == Generator.Next.exhausted()) {
                return;
            }
            context = context.at(context.time() + CALL_NANOS);
            waiting += CALL_NANOS;
            if (!busy.isEmpty()) {
                Operation completion = advance(busy.get(random.nextInt(busy.size())));
                current = completion == null ? current : current.update(context, completion);
            }
        }
        throw new AssertionError("no operation was invoked for " + STALL_TIMEOUT_NANOS / 1_000_000_000
                + " s of simulated time: " + current);
    }

    private List<Integer> busy() {
        List<Integer> busy = new ArrayList<>();
        for (int thread = 0; thread < actors.size(); thread++) {
            if (actors.get(thread).operation() != null) {
                busy.add(thread);
            }
        }
        return busy;
    }

    private Context invoke(Operation planned) {
        int thread = context.threadOf(planned.process());
        actors.get(thread).begin(planned);
        record(planned, Operation.Type.INVOKE, planned.value(), null, null);
        context = context.invoked(thread);
        return context;
    }

    private @Nullable Operation advance(int thread) {
        SimulatedProcess actor = actors.get(thread);
        Operation invocation = Objects.requireNonNull(actor.operation(), "operation");
        Outcome outcome = actor.advance();
        if (outcome == null) {
            return null;
        }
        actor.end();
        boolean hasValue = outcome.type() == Operation.Type.OK || outcome.value() != null;
        Object value = hasValue ? outcome.value() : invocation.value();
        Operation completion = record(invocation, outcome.type(), value, outcome.error(), outcome.errorKind());
        boolean crashed = outcome.type() == Operation.Type.INFO;
        if (crashed) {
            actor.replace(workload.open(cluster, thread % options.nodes()));
        }
        context = context.completed(thread, crashed);
        return completion;
    }

    private Operation record(
            Operation operation,
            Operation.Type type,
            @Nullable Object value,
            @Nullable Object error,
            @Nullable ErrorKind errorKind) {
        Operation recorded = new Operation(
                history.size(),
                context.time(),
                operation.process(),
                type,
                operation.f(),
                operation.key(),
                value,
                error,
                null,
                errorKind);
        history.add(recorded);
        return recorded;
    }
}
