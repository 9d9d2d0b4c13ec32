package io.schism.cli.internal.check;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.Budget;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import shaded.schism.org.apache.commons.io.function.IOSupplier;
import shaded.schism.org.apache.commons.lang3.exception.ExceptionUtils;

/**
 * The real time that {@code --budget} allows for everything that is done with one history. When it has passed, reading
 * stops and the checkers conclude. Work that goes on is interrupted, and then abandoned. Thread-safe.
 */
final class WallBudget {
    static final WallBudget UNLIMITED = new WallBudget(null);

    /** The time from the deadline to the interrupt, and from there to giving up. */
    private static final Duration GRACE = Duration.ofMillis(500);

    private static final Duration LEAST_TIME = Duration.ofMillis(1);

    private final @Nullable Duration time;
    private final Deadline deadline;

    /** Starts the time. Null means no limit. */
    WallBudget(@Nullable Duration time) {
        this.time = time;
        this.deadline = Deadline.after(time == null ? ChronoUnit.FOREVER.getDuration() : time);
    }

    boolean passed() {
        return deadline.passed();
    }

    /** Returns the limits for a check that starts now. */
    Budget limit(Budget budget) {
        Duration left = deadline.remaining().plus(LEAST_TIME);
        return left.compareTo(budget.time()) < 0 ? budget.withTime(left) : budget;
    }

    /** Returns the message that the time ran out before something was done. */
    String ranOutBefore(String what) {
        return "--budget" + (time == null ? "" : " (" + Formats.duration(time.toNanos()) + ")") + " ran out before "
                + what + "; increase it";
    }

    /** Returns the result of the work, or empty if it did not end in time. */
    <T> Optional<T> run(IOSupplier<T> work) throws IOException {
        if (time == null) {
            return Optional.of(work.get());
        }
        FutureTask<T> task = new FutureTask<>(work::get);
        Thread worker = DaemonThread.start("schism-check", task);
        try {
            Optional<T> result = await(task, deadline.remaining().plus(GRACE));
            if (result.isPresent()) {
                return result;
            }
            worker.interrupt();
            try {
                return await(task, GRACE);
            } catch (ExecutionException interrupted) {
                return Optional.empty();
            }
        } catch (ExecutionException e) {
            throw ExceptionUtils.asRuntimeException(e.getCause()); // rethrows it unchanged
        } catch (InterruptedException e) {
            worker.interrupt();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the check was interrupted");
        }
    }

    private static <T> Optional<T> await(FutureTask<T> task, Duration limit)
            throws ExecutionException, InterruptedException {
        try {
            return Optional.of(task.get(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS));
        } catch (TimeoutException e) {
            return Optional.empty();
        }
    }
}
