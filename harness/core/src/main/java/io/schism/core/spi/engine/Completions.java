package io.schism.core.spi.engine;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The queue that passes completed calls from the workers to the engine. It holds at most one call per worker. Any
 * thread may add, one thread at a time may poll, and only one thread may wait.
 */
final class Completions {
    private final ConcurrentLinkedQueue<PendingCall> queue = new ConcurrentLinkedQueue<>();
    private volatile @Nullable Thread sleeper;
    private volatile boolean woken;

    /** Adds a call without waking the waiting thread. */
    void add(PendingCall call) {
        queue.add(call);
    }

    /** Returns whether the queue is empty. */
    boolean isEmpty() {
        return queue.isEmpty();
    }

    /** Wakes the waiting thread. If none waits, the next wait returns at once. */
    void wake() {
        woken = true;
        Thread waiter = sleeper;
        if (waiter != null) {
            LockSupport.unpark(waiter);
        }
    }

    /** Returns the next call, or null if the queue is empty. */
    @Nullable PendingCall poll() {
        return queue.poll();
    }

    /**
     * Waits for a completed call, for {@link #wake}, or for this many nanoseconds. May return early.
     *
     * @param beforeSleep runs if there is no call, just before the thread parks
     */
    void await(long nanos, Runnable beforeSleep) {
        if (nanos <= 0) {
            return;
        }
        long start = System.nanoTime();
        if (!queue.isEmpty() || woken) {
            woken = false;
            return;
        }
        beforeSleep.run();
        sleeper = Thread.currentThread();
        if (queue.isEmpty() && !woken) {
            LockSupport.parkNanos(this, nanos - (System.nanoTime() - start));
        }
        sleeper = null;
        woken = false;
    }
}
