package io.schism.nemesis.spi.thread;

import io.schism.nemesis.FaultException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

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
        FutureTask<Boolean> task = new FutureTask<>(rollback, true);
        start(task);
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    task.get();
                    return;
                } catch (InterruptedException e) {
                    interrupted = true;
                } catch (ExecutionException e) {
                    throw failure(e);
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static void start(FutureTask<Boolean> task) {
        Thread thread = DaemonThread.of(Thread.currentThread().getName() + ", rollback", task);
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            task.run(); // cannot create a thread, so fall back to the current one
        }
    }

    private static RuntimeException failure(ExecutionException e) {
        return e.getCause() instanceof RuntimeException known
                ? known
                : new FaultException("rollback failed: " + e.getCause(), e);
    }
}
