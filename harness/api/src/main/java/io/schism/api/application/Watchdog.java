package io.schism.api.application;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs a check on a daemon thread, and abandons it if one call of the user's code does not return. Thread-safe. */
final class Watchdog {
    private final Duration callTimeout;
    private volatile String activity = "starting";
    private volatile long since = System.nanoTime();
    private volatile boolean abandoned;

    Watchdog(Duration callTimeout) {
        this.callTimeout = callTimeout;
    }

    /** Restarts the timeout for the next call. */
    void begin(String next) {
        requireRunning();
        activity = next;
        since = System.nanoTime();
    }

    /** Ends the thread of a check that was abandoned. */
    void requireRunning() {
        if (abandoned) {
            throw new CancellationException();
        }
    }

    /**
     * Runs the check to its end, and passes its exceptions on.
     *
     * @throws Instance.Unsupported after a timeout or an interrupt; the cause has the stack of the blocked call
     */
    void run(Runnable check) {
        FutureTask<Boolean> task = new FutureTask<>(check, true);
        Thread thread = new Thread(task, "schism-replica-check");
        thread.setDaemon(true);
        thread.start();
        try {
            while (!task.isDone()) {
                long left = callTimeout.toNanos() - (System.nanoTime() - since);
                if (left <= 0) {
                    throw abandon(
                            thread,
                            "the state machine did not return within " + callTimeout.toMillis() + " ms while "
                                    + activity + "; complete every future and callback, or raise callTimeout");
                }
                TimeUnit.NANOSECONDS.timedJoin(thread, left);
            }
            task.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw abandon(thread, "the check was interrupted while " + activity);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw (RuntimeException) Objects.requireNonNull(e.getCause());
        }
    }

    private Instance.Unsupported abandon(Thread thread, String reason) {
        Exception blocked = new TimeoutException("blocked here");
        blocked.setStackTrace(thread.getStackTrace());
        abandoned = true;
        thread.interrupt();
        return new Instance.Unsupported(reason, blocked);
    }
}
