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
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.client.RevisionedStore.LockStore;
import io.schism.workloads.client.RevisionedStore.MultiVersionStore;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a workload against an in-memory store under a deterministic scheduler. One process runs at a time, and at each
 * store call a seeded random choice picks the next, so calls interleave freely while the seed determines the history.
 * Each call takes 1 ms of simulated time. Single use.
 *
 * <p>The scheduler has no thread of its own. It runs on the thread of the process that has just yielded, so that a
 * context switch, which is slow on a busy machine, is needed only where two operations interleave.
 */
public final class SimulatedRun {
    private static final int NONE = -1;
    private static final Duration TIME_LIMIT = Duration.ofSeconds(20);
    private static final long CALL_NANOS = 1_000_000;
    private static final long STALL_TIMEOUT_NANOS = Duration.ofMinutes(10).toNanos();

    private final Workload workload;
    private final WorkloadOptions options;
    private final MemoryCluster cluster;
    private final Random random;
    private final List<Operation> history = new ArrayList<>();
    private final List<SimulatedProcess> actors = new ArrayList<>();
    private final ThreadLocal<SimulatedProcess> running = new ThreadLocal<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "simulated-process");
        thread.setDaemon(true);
        return thread;
    });
    private Context context;
    private Generator generator;
    private long waiting;
    private CompletableFuture<Void> finished;

    private SimulatedRun(Workload workload, WorkloadOptions options, MemoryCluster cluster) {
        this.workload = workload;
        this.options = options;
        this.cluster = cluster;
        this.random = new Random(options.seed());
        this.context = Context.of(options.concurrency(), options.seed());
    }

    /** Returns options for six processes at 200 operations per second, for 20 s of simulated time. */
    public static WorkloadOptions options(long seed) {
        return options(seed, TIME_LIMIT);
    }

    public static WorkloadOptions options(long seed, Duration timeLimit) {
        return WorkloadOptions.builder()
                .nodes(3)
                .concurrency(6)
                .seed(seed)
                .operationsPerKey(200)
                .capabilities(Set.of(MultiVersionStore.class, LockStore.class, Leases.class))
                .extras(Set.of(Feature.PROGRESS))
                .timeLimit(timeLimit)
                .build();
    }

    /** Runs the workload against the cluster and returns the combined result of its checkers. */
    public static CheckResult verdict(Workload workload, MemoryCluster cluster) {
        return verdict(workload, cluster, TIME_LIMIT);
    }

    /** Like {@link #verdict(Workload, MemoryCluster)}, for the given simulated time. */
    public static CheckResult verdict(Workload workload, MemoryCluster cluster, Duration timeLimit) {
        return check(workload, run(workload, options(11, timeLimit), cluster));
    }

    /** Returns the combined result of the workload's checkers for a history. */
    public static CheckResult check(Workload workload, History history) {
        return check(workload, history, Budget.ofDefaults());
    }

    public static CheckResult check(Workload workload, History history, Budget budget) {
        List<CheckResult> results = new ArrayList<>();
        for (Checker checker : workload.checkers(CheckerOptions.ofDefaults())) {
            results.add(checker.check(history, budget));
        }
        return CheckResult.compose("rehearsal", results);
    }

    /** Runs the workload, including its final phase, and returns the history. */
    public static History run(Workload workload, WorkloadOptions options, MemoryCluster cluster) {
        SimulatedRun simulation = new SimulatedRun(workload, options, cluster);
        try {
            simulation.begin();
            simulation.drive(workload.pacedGenerator(options));
            History main = History.of(simulation.history);
            cluster.endMainPhase();
            FinalPhase finalPhase = workload.finalPhase(options);
            main.operations().forEach(finalPhase::accept);
            simulation.drive(finalPhase.generator());
            return History.of(simulation.history);
        } finally {
            simulation.threads.shutdown();
        }
    }

    private void begin() {
        for (int thread = 0; thread < options.concurrency(); thread++) {
            actors.add(new SimulatedProcess(workload.open(cluster, thread % options.nodes())));
        }
        cluster.attachScheduler(this::yieldToScheduler, () -> context.time());
    }

    private void drive(Generator phase) {
        generator = phase;
        waiting = 0;
        finished = new CompletableFuture<>();
        threads.execute(() -> work(this::schedule));
        finished.join();
    }

    /** Performs operations on this thread until the phase ends or a process is due that is paused on another thread. */
    private void work(IntSupplier first) {
        try {
            for (int next = first.getAsInt(); next != NONE; next = schedule()) {
                SimulatedProcess actor = actors.get(next);
                if (actor.resumeIfPaused()) {
                    return;
                }
                running.set(actor);
                Outcome outcome = actor.perform();
                running.remove();
                Operation completion = complete(next, outcome);
                generator = generator.update(context, completion);
            }
            finished.complete(null);
        } catch (RuntimeException | Error e) {
            finished.completeExceptionally(e);
        }
    }

    /** Called before each store call. Returns when it is the calling process's turn again. */
    private void yieldToScheduler() {
        SimulatedProcess self = running.get();
        if (self == null) {
            return;
        }
        running.remove();
        int next;
        try {
            next = schedule();
        } catch (RuntimeException e) {
            throw new AssertionError("the generator failed", e); // must not become the outcome of the operation
        }
        SimulatedProcess other = actors.get(next);
        if (other != self) {
            self.pause(() -> {
                if (!other.resumeIfPaused()) {
                    threads.execute(() -> work(() -> next));
                }
            });
        }
        running.set(self);
    }

    /**
     * Invokes the operations that are due. Returns the process that runs next, or {@link #NONE} if the phase is over.
     */
    private int schedule() {
        while (waiting < STALL_TIMEOUT_NANOS) {
            Generator.Next step = generator.next(context);
            @Nullable Operation planned = step instanceof Generator.Emit emit ? emit.operation() : null;
            List<Integer> busy = busy();
            boolean due = planned != null && planned.time() <= context.time();
            if (due && random.nextInt(busy.size() + 1) == 0) {
                generator = ((Generator.Emit) step).rest().update(invoke(Objects.requireNonNull(planned)), planned);
                waiting = 0;
                continue;
            }
            generator = step instanceof Generator.Pending pending ? pending.rest() : generator;
            if (busy.isEmpty() && step == Generator.Next.exhausted()) {
                return NONE;
            }
            context = context.at(context.time() + CALL_NANOS);
            waiting += CALL_NANOS;
            if (!busy.isEmpty()) {
                return busy.get(random.nextInt(busy.size()));
            }
        }
        throw new AssertionError("no operation was invoked for " + STALL_TIMEOUT_NANOS / 1_000_000_000
                + " s of simulated time: " + generator);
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

    private Operation complete(int thread, Outcome outcome) {
        SimulatedProcess actor = actors.get(thread);
        Operation invocation = Objects.requireNonNull(actor.operation(), "operation");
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
