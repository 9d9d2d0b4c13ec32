package io.schism.api.application;

import io.schism.base.spi.linkage.Linkage;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Runs tasks on one daemon thread, and abandons it if a call of the user's code does not return. Thread-safe. */
final class Watchdog implements AutoCloseable {
    /** The watchdog of a thread, which the threads that a state machine starts inherit. */
    private static final InheritableThreadLocal<@Nullable Watchdog> OWNER = new InheritableThreadLocal<>();

    /** A thread that dies of a linkage error leaves a future or a callback behind, which is not the user's mistake. */
    private static final ThreadGroup THREADS = new ThreadGroup("schism-replica") {
        @Override
        public void uncaughtException(Thread dying, Throwable thrown) {
            Watchdog owner = OWNER.get();
            if (owner != null && Linkage.caused(thrown)) {
                owner.threadDied(thrown);
            }
            super.uncaughtException(dying, thrown);
        }
    };

    private final Duration callTimeout;
    private final String hint;
    private final ExecutorService executor = Executors.newSingleThreadExecutor(this::newThread);
    private volatile @Nullable Thread thread;
    private volatile String activity = "starting";
    private volatile long since = System.nanoTime();
    private volatile boolean abandoned;
    private final AtomicReference<@Nullable CheckStopped> linkageError = new AtomicReference<>();

    /** Creates a watchdog whose message for a timeout ends with the hint. */
    Watchdog(Duration callTimeout, String hint) {
        this.callTimeout = callTimeout;
        this.hint = hint;
    }

    private Thread newThread(Runnable worker) {
        Thread daemon = new Thread(
                THREADS,
                () -> {
                    OWNER.set(this);
                    worker.run();
                },
                "schism-replica");
        daemon.setDaemon(true);
        thread = daemon;
        return daemon;
    }

    private void threadDied(Throwable thrown) {
        linkageError.set(new CheckStopped("while " + activity + ", " + Linkage.describe(thrown), thrown));
        Optional.ofNullable(thread).ifPresent(Thread::interrupt);
    }

    boolean abandoned() {
        return abandoned;
    }

    /** Restarts the timeout for the next call. */
    void begin(String next) {
        requireRunning();
        activity = next;
        since = System.nanoTime();
    }

    /** Ends a task that was abandoned, or one of whose threads has died of a linkage error. */
    void requireRunning() {
        if (abandoned) {
            throw new CancellationException();
        }
        CheckStopped error = linkageError.getAndSet(null);
        if (error != null) {
            throw error;
        }
    }

    /**
     * Runs a task to its end, and passes its runtime exceptions on.
     *
     * @throws CheckStopped if it throws anything else, or after a timeout or an interrupt, in which case the
     *     cause has the stack of the blocked call
     */
    <T> T call(Callable<T> task) {
        if (abandoned) {
            throw abandon("the state machine was abandoned while " + activity);
        }
        since = System.nanoTime();
        try {
            return await(executor.submit(task));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw abandon("the state machine was interrupted while " + activity);
        } catch (ExecutionException e) {
            Throwable thrown = Objects.requireNonNull(e.getCause());
            if (thrown instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw new CheckStopped(
                    Linkage.explain(thrown)
                            .orElseGet(() -> Excerpts.describe(thrown) + " was thrown while " + activity),
                    thrown);
        }
    }

    /** Like {@link #call}, for a task without a result. */
    void run(Runnable task) {
        var _ = call(Executors.callable(task, true));
    }

    private <T> T await(Future<T> result) throws InterruptedException, ExecutionException {
        while (true) {
            try {
                return result.get(remainingNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                if (remainingNanos() <= 0) {
                    throw abandon("the state machine did not return within " + callTimeout.toMillis() + " ms while "
                            + activity + "; " + hint);
                }
            }
        }
    }

    private long remainingNanos() {
        return callTimeout.toNanos() - (System.nanoTime() - since);
    }

    private CheckStopped abandon(String reason) {
        Exception blocked = new TimeoutException("blocked here");
        Optional.ofNullable(thread).map(Thread::getStackTrace).ifPresent(blocked::setStackTrace);
        close();
        return new CheckStopped(reason, blocked);
    }

    /** Interrupts the thread, and rejects further tasks. Idempotent. */
    @Override
    public void close() {
        abandoned = true;
        executor.shutdownNow();
    }
}
