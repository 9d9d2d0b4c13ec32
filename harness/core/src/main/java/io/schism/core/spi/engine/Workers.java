package io.schism.core.spi.engine;

import io.schism.workloads.Workload;
import io.schism.workloads.client.SessionFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The pool of threads that perform client calls. It has one thread per pending call, so calls never wait for each
 * other. Waking a worker costs more than a short call, so the engine wakes one only if too few are awake. The engine
 * calls the methods up to the comment "Methods that the workers call".
 */
final class Workers {
    private final Workload workload;
    private final SessionFactory stores;
    private final Completions completions;
    private final int concurrency;
    private final Runnable afterCall;

    private final ConcurrentLinkedQueue<PendingCall> calls = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queued = new AtomicInteger();
    /** The number of awake workers that will poll for a call before they park. */
    private final AtomicInteger polling = new AtomicInteger();

    private final ConcurrentLinkedDeque<Worker> asleep = new ConcurrentLinkedDeque<>();
    private final List<Worker> all = new ArrayList<>();
    private int poolSize;
    private int stuck;
    private volatile boolean closed;

    /**
     * @param afterCall the callback that a worker runs after each call
     */
    Workers(Workload workload, SessionFactory stores, Completions completions, int concurrency, Runnable afterCall) {
        this.workload = workload;
        this.stores = stores;
        this.completions = completions;
        this.concurrency = concurrency;
        this.afterCall = afterCall;
    }

    /**
     * Queues a call. One call may stay queued without waking a worker, since a busy worker may be about to finish;
     * {@link #serveAll} bounds that wait.
     */
    void dispatch(PendingCall call) {
        calls.add(call);
        if (queued.incrementAndGet() > polling.get() + 1) {
            wakeOne();
        }
    }

    /**
     * Wakes a worker for each waiting call that no awake worker will take. Called when there is nothing more to
     * dispatch.
     */
    void serve() {
        for (int missing = queued.get() - polling.get(); missing > 0; missing--) {
            wakeOne();
        }
    }

    /**
     * Wakes a worker for every queued call, even if enough workers are awake, because the operating system may have
     * descheduled those workers.
     */
    void serveAll() {
        for (int missing = queued.get(); missing > 0; missing--) {
            wakeOne();
        }
    }

    /** Records that a call has timed out. Its worker no longer counts toward the pool size, so it can be replaced. */
    synchronized void abandon() {
        poolSize--;
        stuck++;
    }

    /** Records that an abandoned call has returned. */
    synchronized void abandonedCallReturned(PendingCall call) {
        stuck--;
        if (!call.workerEnded) {
            poolSize++;
        }
    }

    /** Returns the number of abandoned calls that have not returned. */
    synchronized int stuck() {
        return stuck;
    }

    /** Ends all threads and interrupts their calls. */
    synchronized void close() {
        closed = true;
        all.forEach(Worker::retire);
    }

    boolean closed() {
        return closed;
    }

    private synchronized void wakeOne() {
        Worker sleeper = asleep.poll();
        if (sleeper != null) {
            polling.incrementAndGet();
            sleeper.wake();
            return;
        }
        if (poolSize == concurrency) {
            // All workers are awake, and there are never more open calls than workers, so one will take the call.
            return;
        }
        poolSize++;
        polling.incrementAndGet();
        if (all.size() > 2 * concurrency) {
            all.removeIf(worker -> !worker.alive());
        }
        Worker newWorker = new Worker(this, workload, stores, completions);
        all.add(newWorker);
        newWorker.start();
    }

    // ---- Methods that the workers call

    /** Runs the {@code afterCall} callback, with which a worker that has finished a call advances the engine. */
    void help() {
        afterCall.run();
    }

    /** Returns the next call, or null if there is none. A worker that gets a call no longer counts as polling. */
    @Nullable PendingCall poll() {
        PendingCall call = calls.poll();
        if (call != null) {
            queued.decrementAndGet();
            polling.decrementAndGet();
        }
        return call;
    }

    /** Registers the calling worker as awake and about to poll for a call. */
    void startPolling() {
        polling.incrementAndGet();
    }

    /** Deregisters a polling worker that is exiting. */
    void leave() {
        polling.decrementAndGet();
    }

    /**
     * Marks this worker as asleep until the engine wakes it.
     *
     * @return false when a call arrived at the last moment, so that the worker must take it instead
     */
    boolean sleep(Worker worker) {
        polling.decrementAndGet();
        asleep.push(worker);
        // The engine adds a call, then reads the polling count. This worker lowers that count, then looks for calls. So
        // either the engine wakes a worker, or this worker finds the call.
        if (calls.isEmpty() || !asleep.remove(worker)) {
            return true;
        }
        polling.incrementAndGet();
        return false;
    }
}
