package io.schism.nemesis.spi.thread;

import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.FaultException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Runs the rollback of a failed injection on a separate thread. When an injection times out, its thread is interrupted,
 * so a rollback on the same thread would fail as soon as it tried to acquire a lock.
 */
public final class Uninterrupted {
    private Uninterrupted() {}

    /**
     * Runs the rollback, waits for it uninterruptibly and rethrows its exception. The rollback must not need locks that
     * the caller holds.
     */
    public static void run(Runnable rollback) {
        try {
            CompletableFuture.runAsync(rollback, Uninterrupted::start).join();
        } catch (CompletionException e) {
            throw failure(e);
        }
    }

    private static void start(Runnable task) {
        Thread thread = DaemonThread.of(Thread.currentThread().getName() + ", rollback", task);
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            task.run(); // cannot create a thread, so fall back to the current one
        }
    }

    private static RuntimeException failure(CompletionException e) {
        return e.getCause() instanceof RuntimeException known
                ? known
                : new FaultException("rollback failed: " + e.getCause(), e);
    }
}
