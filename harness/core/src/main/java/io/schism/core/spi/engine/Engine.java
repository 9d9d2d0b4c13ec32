package io.schism.core.spi.engine;

import io.schism.base.spi.linkage.Linkage;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.workloads.Workload;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.SessionFactory;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Invokes a generator's operations on clients and records the history. Each pending call has its own worker thread.
 * Only the holder of the engine's lock polls the generator and appends to the history. That is usually a worker that
 * has just finished a call, and otherwise the thread in {@link #run}.
 *
 * <p>A run may have several phases (workload, final reads), each with one call of {@link #run}. Process numbers
 * continue across phases. Only {@link #stop} and {@link #progress} are thread-safe.
 *
 * <p>A call cannot block the engine. A call that times out is recorded as {@code info}: its client is closed on
 * another thread, its worker is interrupted and replaced, and a late result is ignored.
 */
public final class Engine implements AutoCloseable {
    /** The polling interval for a pending generator, in nanoseconds. Jepsen uses the same value. */
    private static final long PENDING_NANOS = 1_000_000;
    /** The interval between checks for timed-out calls, in nanoseconds. */
    private static final long CHECK_NANOS = 5_000_000;
    /** The number of pending calls from which their completions poll the generator often enough. */
    private static final int MANY_CALLS = 32;
    /**
     * The maximum number of timed-out calls whose threads are still blocked. If there are more, the phase ends before
     * they exhaust the machine's threads.
     */
    private static final int ABANDONED_LIMIT = 4_000;
    /** The timeout for closing all clients. */
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

    private final Workload workload;
    private final SessionFactory stores;
    private final EngineOptions options;
    private final Recorder recorder;
    private final Clock clock;
    private final Completions completions = new Completions();
    private final Closer closer = new Closer();
    private final Workers workers;

    /** Guards all fields below that are not volatile. */
    private final ReentrantLock lock = new ReentrantLock();

    private final ClientProcess[] processes;
    private final @Nullable PendingCall[] calls;
    private final Deque<Backoff> backoffs = new ArrayDeque<>();
    private Context context;
    private Generator generator;
    private BooleanSupplier holding = () -> false;
    private Supplier<Set<String>> lacking = Set::of;
    private int pendingCount;
    private long nextCheck;
    private boolean exhausted;
    /** Whether a phase is running, in which case a worker may call {@link #advance}. */
    private boolean phaseRunning;
    /** The time at which the thread in {@link #run} wakes up unless it is woken earlier. */
    private long wakeUpTime;

    private @Nullable String problem;

    private volatile boolean stopped;
    private final AtomicLong invoked = new AtomicLong();
    private final AtomicLong ok = new AtomicLong();
    private final AtomicLong fail = new AtomicLong();
    private final AtomicLong info = new AtomicLong();

    /** Creates an engine that uses the recorder's clock. Clients are opened lazily. */
    public Engine(Workload workload, SessionFactory stores, EngineOptions options, Recorder recorder) {
        this.workload = workload;
        this.stores = stores;
        this.options = options;
        this.recorder = recorder;
        this.clock = recorder.clock();
        this.workers = new Workers(workload, stores, completions, options.concurrency(), this::advanceFromWorker);
        this.processes = new ClientProcess[options.concurrency()];
        this.calls = new PendingCall[options.concurrency()];
        for (int thread = 0; thread < processes.length; thread++) {
            processes[thread] = new ClientProcess(thread, thread, thread % stores.nodes());
        }
        this.context = Context.of(options.concurrency(), options.seed());
        this.generator = at -> Generator.Next.exhausted();
    }

    /**
     * Sets the source of the coverage conditions that generators see as {@linkplain Context#lacks lacking}. It is
     * polled under the engine's lock and must not block. Call before {@link #run}.
     */
    public void steerBy(Supplier<Set<String>> conditions) {
        lacking = conditions;
    }

    /**
     * Records a call that was made before the run's clock started. Call before {@link #run}.
     *
     * @param thread the generator thread whose current process is recorded as the caller
     */
    public void adopt(int thread, Operation planned, Outcome outcome) {
        Operation invocation = recorder.record(
                processes[thread].number, Operation.Type.INVOKE, planned.f(), planned.key(), planned.value(), null);
        pendingCount++;
        invoked.incrementAndGet();
        context = context.at(invocation.time()).invoked(thread);
        complete(new PendingCall(invocation, processes[thread], 0), outcome, () -> {});
    }

    /**
     * Runs one phase until the generator is exhausted and all calls have completed, or until {@link #stop}. An
     * exception in the generator ends the phase but preserves the history.
     */
    public PhaseEnd run(Generator phase) {
        return run(phase, () -> false, () -> false);
    }

    /**
     * Runs one phase like {@link #run(Generator)}. The conditions are polled under the engine's lock and must not
     * block.
     *
     * @param hold whether invocations must wait; completions and timeouts are still recorded
     * @param end whether to end this phase as if {@link #stop} had been called
     */
    public PhaseEnd run(Generator phase, BooleanSupplier hold, BooleanSupplier end) {
        lock.lock();
        try {
            holding = hold;
            generator = phase;
            problem = null;
            exhausted = false;
            phaseRunning = true;
        } finally {
            lock.unlock();
        }
        long wait = 0;
        while (wait >= 0) {
            completions.await(wait, workers::serveAll);
            lock.lock();
            try {
                if (end.getAsBoolean()) {
                    stopped = true;
                }
                wait = advance();
                phaseRunning = wait >= 0;
                wakeUpTime = clock.nanos() + wait;
            } finally {
                lock.unlock();
            }
        }
        // A stop request after the last operation does not count as an early end.
        context = context.at(clock.nanos());
        exhausted = exhausted || (problem == null && pollGenerator() instanceof Generator.Exhausted);
        drain();
        stopped = false;
        if (problem != null) {
            return new PhaseEnd(PhaseEnd.Reason.BROKEN, Optional.of(problem));
        }
        return new PhaseEnd(exhausted ? PhaseEnd.Reason.EXHAUSTED : PhaseEnd.Reason.STOPPED, Optional.empty());
    }

    /**
     * Processes completions and timeouts, and invokes the operations that are due.
     *
     * @return the nanoseconds until the next step is due unless a call completes first, or -1 at the end of the phase
     */
    private long advance() {
        while (!exhausted && !stopped && problem == null) {
            if (processCompletions()) {
                continue;
            }
            context = context.at(clock.nanos()).lacking(lacking.get());
            expireBackoffs();
            abandonOverdue(0);
            if (problem != null) {
                break;
            }
            if (pendingCount == processes.length) {
                // Every process is busy: nothing is due until a call completes.
                workers.serve();
                return CHECK_NANOS;
            }
            Generator.Next step = pollGenerator();
            if (step instanceof Generator.Emit emit) {
                long wait = holding.getAsBoolean() ? PENDING_NANOS : perform(emit);
                if (wait > 0) {
                    workers.serve();
                    return wait;
                }
                continue;
            }
            if (step instanceof Generator.Pending pending) {
                generator = pending.rest();
                workers.serve();
                return pendingCount >= MANY_CALLS ? CHECK_NANOS : PENDING_NANOS;
            }
            exhausted = true;
        }
        return -1;
    }

    /**
     * Calls {@link #advance} on a worker that has just finished a call, if the lock is free. The worker then usually
     * takes the next call itself. Handing over to the thread in {@link #run} would cost two context switches per
     * operation, on CPUs that the cluster needs.
     */
    private void advanceFromWorker() {
        while (!completions.isEmpty()) {
            if (!lock.tryLock()) {
                // Another thread holds the engine's lock. It checks the completion queue again after unlocking.
                return;
            }
            boolean wake;
            try {
                long wait = phaseRunning ? advance() : -1;
                wake = wait < 0 || clock.nanos() + wait < wakeUpTime;
            } finally {
                lock.unlock();
            }
            if (wake) {
                completions.wake();
                return;
            }
        }
    }

    /**
     * Ends the current phase, or the next one if none is running. No more operations are invoked, and pending calls
     * have {@link EngineOptions#drainLimit} to complete.
     */
    public void stop() {
        stopped = true;
        completions.wake();
    }

    /** Returns the current operation counts. */
    public OperationCounts progress() {
        // Read completions before invocations; otherwise there could seem to be more completions than invocations.
        long oks = ok.get();
        long fails = fail.get();
        long infos = info.get();
        return new OperationCounts(clock.nanos(), oks, fails, infos, invoked.get() - oks - fails - infos);
    }

    /** Closes the clients and stops the workers within a few seconds. Blocked calls remain on daemon threads. */
    @Override
    public void close() {
        for (ClientProcess process : processes) {
            closer.close(process, () -> {});
        }
        workers.close();
        closer.finish(CLOSE_LIMIT);
    }

    /** Wakes a worker for every queued call, then waits for a completion. */
    private void await(long nanos) {
        workers.serve();
        completions.await(nanos, workers::serveAll);
    }

    /**
     * Records the queued completions and returns whether there were any. This must precede any new invocation;
     * otherwise sequential calls would appear concurrent.
     */
    private boolean processCompletions() {
        PendingCall call = completions.poll();
        if (call == null) {
            return false;
        }
        for (; call != null; call = completions.poll()) {
            if (call.abandoned) {
                workers.abandonedCallReturned(call);
            } else {
                complete(call, call.outcome, () -> {});
            }
        }
        return true;
    }

    private void complete(PendingCall call, Outcome outcome, Runnable afterClosing) {
        ClientProcess process = call.process;
        calls[process.thread] = null;
        pendingCount--;
        if (!OperationKind.isBookkeeping(call.invocation)) {
            count(outcome.type());
        }
        boolean hasResponse = outcome.type() == Operation.Type.OK || outcome.value() != null;
        Operation invocation = call.invocation;
        Operation completion = recorder.record(
                process.number,
                outcome.type(),
                invocation.f(),
                invocation.key(),
                hasResponse ? outcome.value() : invocation.value(),
                outcome.error(),
                outcome.errorKind());
        boolean processCrashed = outcome.type() == Operation.Type.INFO;
        if (processCrashed) {
            // The old client may be broken, so the next process gets a new one.
            processes[process.thread] = new ClientProcess(
                    process.thread, process.number + processes.length, process.thread % stores.nodes());
            closer.close(process, afterClosing);
        }
        context = context.at(completion.time());
        if (outcome.refused() && !options.rest().isZero()) {
            backoffs.add(new Backoff(
                    process.thread, completion.time() + options.rest().toNanos()));
        } else {
            context = context.completed(process.thread, processCrashed);
        }
        notifyGenerator(completion);
    }

    /** Marks the generator threads whose backoff has expired as free. */
    private void expireBackoffs() {
        for (Backoff rest = backoffs.peek(); rest != null && rest.until <= context.time(); rest = backoffs.peek()) {
            backoffs.remove();
            context = context.completed(rest.thread, false);
        }
    }

    /** Invokes the operation and returns 0, or returns the nanoseconds to wait if the operation is not due yet. */
    private long perform(Generator.Emit emit) {
        Operation planned = emit.operation();
        long wait = planned.time() - context.time();
        if (wait > 0) {
            // Poll the generator again later, because completions in the meantime may change its next operation.
            return Math.min(wait, backoffs.isEmpty() ? CHECK_NANOS : PENDING_NANOS);
        }
        int thread = planned.process() < 0 ? -1 : context.threadOf(planned.process());
        if (thread < 0 || !context.isFree(thread) || context.processOf(thread) != planned.process()) {
            problem = "the generator assigned " + planned.f() + " to process " + planned.process()
                    + ", which is not free; generators must choose a free process from the context";
            return 0;
        }
        generator = emit.rest();
        Operation invocation = recorder.record(
                planned.process(), Operation.Type.INVOKE, planned.f(), planned.key(), planned.value(), null);
        PendingCall call = new PendingCall(
                invocation,
                processes[thread],
                invocation.time() + options.callLimit().toNanos());
        calls[thread] = call;
        pendingCount++;
        if (!OperationKind.isBookkeeping(invocation)) {
            invoked.lazySet(invoked.getPlain() + 1);
        }
        workers.dispatch(call);
        context = context.at(invocation.time()).invoked(thread);
        notifyGenerator(invocation);
        return 0;
    }

    /**
     * Abandons the calls that have timed out.
     *
     * @param drainDeadline the time at which all remaining calls are abandoned, even if they have not timed out; 0 for
     *     none
     */
    private void abandonOverdue(long drainDeadline) {
        long now = context.time();
        if (now < nextCheck) {
            return;
        }
        nextCheck = now + CHECK_NANOS;
        for (PendingCall call : calls) {
            if (call == null || (now < call.limit && (drainDeadline == 0 || now < drainDeadline))) {
                continue;
            }
            call.abandoned = true;
            workers.abandon();
            long elapsedMillis = (now - call.invocation.time()) / 1_000_000;
            Outcome unknown = Outcome.info(ErrorKind.ABANDONED, "given up: no response after " + elapsedMillis + " ms");
            complete(call, unknown, call::endWorker);
        }
        if (workers.stuck() > ABANDONED_LIMIT) {
            problem = workers.stuck()
                    + " client calls never returned, even after their clients were closed; the client of "
                    + workload.name() + " ignores its timeout";
        }
    }

    private void drain() {
        long limit = stopped || problem != null
                ? clock.nanos() + options.drainLimit().toNanos()
                : 0;
        while (pendingCount > 0) {
            if (processCompletions()) {
                continue;
            }
            if (limit == 0 && stopped) {
                limit = clock.nanos() + options.drainLimit().toNanos();
            }
            context = context.at(clock.nanos());
            abandonOverdue(limit);
            await(CHECK_NANOS);
        }
    }

    /** Polls the generator. An exception ends the phase instead of losing the history. */
    private Generator.Next pollGenerator() {
        try {
            return generator.next(context);
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            problem = "the generator failed: " + Linkage.describe(e);
            return Generator.Next.exhausted();
        }
    }

    private void notifyGenerator(Operation event) {
        if (problem != null) {
            return;
        }
        try {
            generator = generator.update(context, event);
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            problem = "the generator failed on operation " + event.index() + " (" + event.f() + "): "
                    + Linkage.describe(e);
        }
    }

    private void count(Operation.Type type) {
        AtomicLong counter = switch (type) {
            case OK -> ok;
            case FAIL -> fail;
            case INFO, INVOKE -> info;
        };
        counter.lazySet(counter.getPlain() + 1);
    }

    /**
     * A generator thread that pauses after its node refused a call. All backoffs have the same length, so they expire
     * in FIFO order.
     */
    private record Backoff(int thread, long until) {}
}
