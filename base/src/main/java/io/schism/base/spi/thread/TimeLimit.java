package io.schism.base.spi.thread;

import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LimitExceededException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import shaded.schism.org.apache.commons.io.function.IOSupplier;
import shaded.schism.org.apache.commons.lang3.exception.ExceptionUtils;

/** Bounds the time for a whole exchange with a server. A socket's timeout starts again with every byte. Stateless. */
public final class TimeLimit {
    private TimeLimit() {}

    /**
     * Runs an exchange on a daemon thread, which is interrupted and abandoned when the time is up.
     *
     * @param what the input in a message, such as {@code the response of URL}
     * @throws LimitExceededException if the time is up
     */
    public static <T> T call(InputLimit limit, String what, IOSupplier<T> exchange) throws IOException {
        return call(limit.duration(), limit, what, exchange);
    }

    static <T> T call(Duration time, InputLimit limit, String what, IOSupplier<T> exchange) throws IOException {
        FutureTask<T> task = new FutureTask<>(exchange::get);
        var _ = DaemonThread.start("schism-exchange", task);
        try {
            return task.get(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new LimitExceededException(limit, "the time for " + what);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + what);
        } catch (ExecutionException e) {
            throw ExceptionUtils.asRuntimeException(e.getCause()); // rethrows it unchanged
        } finally {
            task.cancel(true);
        }
    }
}
