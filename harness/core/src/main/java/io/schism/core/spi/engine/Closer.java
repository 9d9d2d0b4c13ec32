package io.schism.core.spi.engine;

import io.schism.base.spi.thread.DaemonThread;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Closes clients on dedicated threads, because closing a client may hang. */
final class Closer {
    private static final int THREADS = 4;

    private final ThreadPoolExecutor threads;

    Closer() {
        threads = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                DaemonThread.named("schism-closer"));
        threads.allowCoreThreadTimeOut(true);
    }

    /** Closes the client of this process on another thread, then runs {@code afterwards}. */
    void close(ClientProcess process, Runnable afterwards) {
        threads.execute(() -> {
            try {
                process.close();
            } catch (RuntimeException e) {
                // Closing often fails on a broken connection, which does not affect the recorded history.
            } finally {
                afterwards.run();
            }
        });
    }

    /** Waits until all clients are closed, or the limit has passed. */
    void finish(Duration limit) {
        threads.shutdown();
        try {
            if (!threads.awaitTermination(limit.toNanos(), TimeUnit.NANOSECONDS)) {
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
