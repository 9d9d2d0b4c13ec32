package io.schism.harness.run.engine;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationKind;
import io.schism.workloads.Workload;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Stores;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Makes client calls as a generator says and records what happens. Each open call has its own worker thread. Only the thread that holds the
 * turn asks the generator and appends to the history: a worker that has just finished a call, or the thread in {@link #run} when no worker
 * comes.
 *
 * <p>A run may have several phases (main part, final reads), with one call of {@link #run} for each; process numbers continue from one phase to
 * the next. {@link #stop} and {@link #progress} may be called from any thread, everything else from one.
 *
 * <p>No call can block the engine. A call that has not returned at its limit is recorded as {@code info}; its client is closed on another
 * thread, its worker is interrupted and replaced, and a late result is ignored.
 */
public final class Engine implements AutoCloseable {
    /** How long to wait before asking a generator again that has nothing to do yet, in nanoseconds; the same as in Jepsen. */
    private static final long PENDING_NANOS = 1_000_000;
    /** How often to look for overdue calls, in nanoseconds. */
    private static final long CHECK_NANOS = 5_000_000;
    /** More abandoned calls than this that never returned end the phase, before they use up the threads of the machine. */
    private static final int ABANDONED_LIMIT = 4_000;
    /** How long closing the clients may take. */
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

    private final Workload workload;
    private final Stores stores;
    private final EngineOptions options;
    private final Recorder recorder;
    private final Clock clock;
    private final Completions completions = new Completions();
    private final Closer closer = new Closer();
    private final Workers workers;

    /** Guards all fields below that are not volatile. */
    private final ReentrantLock turn = new ReentrantLock();

    private final ClientProcess[] processes;
    private final @Nullable PendingCall[] calls;
    private final Deque<Rest> resting = new ArrayDeque<>();
    private Context context;
    private Generator generator;
    private int open;
    private long nextCheck;
    private boolean exhausted;
    /** Whether a phase is running, so that a worker may advance it. */
    private boolean driving;
    /** When the thread in {@link #run} will wake up by itself. */
    private long awaitedUntil;

    private @Nullable String problem;

    private volatile boolean stopped;
    private final AtomicLong invoked = new AtomicLong();
    private final AtomicLong ok = new AtomicLong();
    private final AtomicLong fail = new AtomicLong();
    private final AtomicLong info = new AtomicLong();

    /** Opens no client yet. Uses the clock of the recorder. */
    public Engine(Workload workload, Stores stores, EngineOptions options, Recorder recorder) {
        this.workload = workload;
        this.stores = stores;
        this.options = options;
        this.recorder = recorder;
        this.clock = recorder.clock();
        this.workers = new Workers(workload, stores, completions, options.concurrency(), this::help);
        this.processes = new ClientProcess[options.concurrency()];
        this.calls = new PendingCall[options.concurrency()];
        for (int thread = 0; thread < processes.length; thread++) {
            processes[thread] = new ClientProcess(thread, thread, thread % stores.nodes());
        }
        this.context = Context.of(options.concurrency(), options.seed());
        this.generator = at -> Generator.Next.exhausted();
    }

    /**
     * Runs one phase until the generator is exhausted and every call has completed, or until {@link #stop}. An exception in the generator ends
     * the phase; what was recorded until then stays.
     */
    public PhaseEnd run(Generator phase) {
        turn.lock();
        try {
            generator = phase;
            problem = null;
            exhausted = false;
            driving = true;
        } finally {
            turn.unlock();
        }
        long wait = 0;
        while (wait >= 0) {
            completions.await(wait, workers::serveAll);
            turn.lock();
            try {
                wait = advance();
                driving = wait >= 0;
                awaitedUntil = clock.nanos() + wait;
            } finally {
                turn.unlock();
            }
        }
        // A stop after the last operation has not cut the phase short.
        context = context.at(clock.nanos());
        exhausted = exhausted || (problem == null && ask() instanceof Generator.Exhausted);
        drain();
        stopped = false;
        if (problem != null) {
            return new PhaseEnd(PhaseEnd.Reason.BROKEN, Optional.of(problem));
        }
        return new PhaseEnd(exhausted ? PhaseEnd.Reason.EXHAUSTED : PhaseEnd.Reason.STOPPED, Optional.empty());
    }

    /**
     * Does everything that is due now.
     *
     * @return nanoseconds until something is due again, unless a call completes earlier; -1 at the end of the phase
     */
    private long advance() {
        while (!exhausted && !stopped && problem == null) {
            if (takeCompletions()) {
                continue;
            }
            context = context.at(clock.nanos());
            endRests();
            abandonOverdue(0);
            if (problem != null) {
                break;
            }
            if (open == processes.length) {
                // Every process is busy: nothing is due until a call completes.
                workers.serve();
                return CHECK_NANOS;
            }
            Generator.Next step = ask();
            if (step instanceof Generator.Emit emit) {
                long wait = perform(emit);
                if (wait > 0) {
                    workers.serve();
                    return wait;
                }
                continue;
            }
            if (step instanceof Generator.Pending pending) {
                generator = pending.rest();
                workers.serve();
                return PENDING_NANOS;
            }
            exhausted = true;
        }
        return -1;
    }

    /**
     * Called by a worker that has finished a call. It takes the turn if it is free, and so usually finds its own next call. Waking the thread
     * in {@link #run} instead, which would then wake a worker, costs two context switches per operation on CPUs that the cluster needs.
     */
    private void help() {
        while (!completions.empty()) {
            if (!turn.tryLock()) {
                // The holder of the turn looks again after releasing it.
                completions.wake();
                return;
            }
            boolean wake;
            try {
                long wait = driving ? advance() : -1;
                wake = wait < 0 || clock.nanos() + wait < awaitedUntil;
            } finally {
                turn.unlock();
            }
            if (wake) {
                completions.wake();
                return;
            }
        }
    }

    /**
     * Ends the current phase, or the next one if none is running: nothing more is invoked, and open calls get {@link
     * EngineOptions#drainLimit} to complete.
     */
    public void stop() {
        stopped = true;
        completions.wake();
    }

    /** The operations counted so far. */
    public Progress progress() {
        // Read completions before invocations; otherwise there could seem to be more completions than invocations.
        long oks = ok.get();
        long fails = fail.get();
        long infos = info.get();
        return new Progress(clock.nanos(), oks, fails, infos, invoked.get() - oks - fails - infos);
    }

    /** Closes the clients and ends the workers, within a few seconds. Calls that hang stay on daemon threads. */
    @Override
    public void close() {
        for (ClientProcess process : processes) {
            closer.close(process, () -> {});
        }
        workers.close();
        closer.finish(CLOSE_LIMIT);
    }

    /** Waits for a completion, after waking a worker for every waiting call. */
    private void await(long nanos) {
        workers.serve();
        completions.await(nanos, workers::serveAll);
    }

    /** Takes completions before anything else is invoked; otherwise calls would seem concurrent that were not. */
    private boolean takeCompletions() {
        PendingCall call = completions.poll();
        if (call == null) {
            return false;
        }
        for (; call != null; call = completions.poll()) {
            if (call.abandoned) {
                workers.cameBack(call);
            } else {
                complete(call, call.outcome, () -> {});
            }
        }
        return true;
    }

    private void complete(PendingCall call, Outcome outcome, Runnable afterClosing) {
        ClientProcess process = call.process;
        calls[process.thread] = null;
        open--;
        if (OperationKind.of(call.invocation) != OperationKind.BOOKKEEPING) {
            count(outcome.type());
        }
        boolean answered = outcome.type() == Operation.Type.OK || outcome.value() != null;
        Operation invocation = call.invocation;
        Operation completion = recorder.record(
                process.number,
                outcome.type(),
                invocation.f(),
                invocation.key(),
                answered ? outcome.value() : invocation.value(),
                outcome.error(),
                outcome.errorKind());
        boolean ended = outcome.type() == Operation.Type.INFO;
        if (ended) {
            // The old client may be broken, so the next process gets a new one.
            processes[process.thread] = new ClientProcess(
                    process.thread, process.number + processes.length, process.thread % stores.nodes());
            closer.close(process, afterClosing);
        }
        context = context.at(completion.time());
        if (outcome.refused() && !options.rest().isZero()) {
            resting.add(
                    new Rest(process.thread, completion.time() + options.rest().toNanos()));
        } else {
            context = context.completed(process.thread, ended);
        }
        notifyGenerator(completion);
    }

    /** Frees the threads whose rest is over. */
    private void endRests() {
        for (Rest rest = resting.peek(); rest != null && rest.until <= context.time(); rest = resting.peek()) {
            resting.remove();
            context = context.completed(rest.thread, false);
        }
    }

    /** Invokes the operation; returns 0, or how long to wait if it is not due yet. */
    private long perform(Generator.Emit emit) {
        Operation planned = emit.operation();
        long wait = planned.time() - context.time();
        if (wait > 0) {
            // Ask the generator again later: completions until then may change its answer.
            return Math.min(wait, resting.isEmpty() ? CHECK_NANOS : PENDING_NANOS);
        }
        int thread = planned.process() < 0 ? -1 : context.threadOf(planned.process());
        if (thread < 0 || !context.isFree(thread) || context.processOf(thread) != planned.process()) {
            problem = "the generator wants " + planned.f() + " of process " + planned.process()
                    + ", which is not free; it must take a free process of its context";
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
        open++;
        if (OperationKind.of(invocation) != OperationKind.BOOKKEEPING) {
            invoked.lazySet(invoked.getPlain() + 1);
        }
        workers.dispatch(call);
        context = context.at(invocation.time()).invoked(thread);
        notifyGenerator(invocation);
        return 0;
    }

    /**
     * Gives up on overdue calls.
     *
     * @param earlier a limit for all calls, if it comes before their own; 0 for none
     */
    private void abandonOverdue(long earlier) {
        long now = context.time();
        if (now < nextCheck) {
            return;
        }
        nextCheck = now + CHECK_NANOS;
        for (PendingCall call : calls) {
            if (call == null || (now < call.limit && (earlier == 0 || now < earlier))) {
                continue;
            }
            call.abandoned = true;
            workers.abandon();
            long passed = (now - call.invocation.time()) / 1_000_000;
            Outcome unknown =
                    Outcome.info(ErrorKind.ABANDONED, "given up: the call had not returned after " + passed + " ms");
            complete(call, unknown, call::endWorker);
        }
        if (workers.stuck() > ABANDONED_LIMIT) {
            problem = workers.stuck()
                    + " client calls never returned, even after their clients were closed; the client of "
                    + workload.name() + " ignores its deadline";
        }
    }

    private void drain() {
        long limit = stopped || problem != null
                ? clock.nanos() + options.drainLimit().toNanos()
                : 0;
        while (open > 0) {
            if (takeCompletions()) {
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

    /** An exception in a generator must not lose the history. */
    private Generator.Next ask() {
        try {
            return generator.next(context);
        } catch (RuntimeException | StackOverflowError e) {
            problem = "the generator failed: " + e;
            return Generator.Next.exhausted();
        }
    }

    private void notifyGenerator(Operation event) {
        if (problem != null) {
            return;
        }
        try {
            generator = generator.update(context, event);
        } catch (RuntimeException | StackOverflowError e) {
            problem = "the generator failed on " + event.f() + " (" + event.index() + "): " + e;
        }
    }

    private void count(Operation.Type type) {
        AtomicLong counter =
                switch (type) {
                    case OK -> ok;
                    case FAIL -> fail;
                    case INFO, INVOKE -> info;
                };
        counter.lazySet(counter.getPlain() + 1);
    }

    /** A thread that invokes nothing until some time. All rests are equally long, so they end in the order in which they began. */
    private record Rest(int thread, long until) {}
}
