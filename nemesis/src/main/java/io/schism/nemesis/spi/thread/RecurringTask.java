package io.schism.nemesis.spi.thread;

import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.FaultException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a step on its own thread while a fault is active, for example to flap a link or restart nodes in turn. The
 * first failure ends the loop and is kept for the verification. Thread-safe.
 */
public final class RecurringTask implements AutoCloseable {
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(20);

    private final Duration period;
    private final Step step;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final AtomicInteger rounds = new AtomicInteger();
    private final Thread thread;
    private volatile @Nullable RuntimeException failure;

    private RecurringTask(String name, Duration period, Step step) {
        this.period = period;
        this.step = step;
        this.thread = DaemonThread.of("nemesis " + name, this::run);
    }

    /** The action to repeat. */
    @FunctionalInterface
    public interface Step {
        /**
         * Runs one round.
         *
         * @param round the zero-based round number
         * @return whether to continue
         */
        boolean take(int round);
    }

    /** Starts the loop. The first round runs immediately. */
    public static RecurringTask start(String name, Duration period, Step step) {
        RecurringTask recurring = new RecurringTask(name, period, step);
        recurring.thread.start();
        return recurring;
    }

    /** Returns the number of completed rounds. */
    public int rounds() {
        return rounds.get();
    }

    /** Returns the failure as a suffix for a verification message ({@code "; then failed: …"}), or an empty string. */
    public String failureSuffix() {
        return failure().map(cause -> "; then failed: " + cause.getMessage()).orElse("");
    }

    /** Returns the failure that ended the loop early, if any. */
    public Optional<RuntimeException> failure() {
        return Optional.ofNullable(failure);
    }

    /**
     * Stops the loop and waits for the current round to finish. Idempotent.
     *
     * @throws FaultException if the round does not finish in time
     */
    @Override
    public void close() {
        stopping.countDown();
        try {
            thread.join(STEP_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (thread.isAlive()) {
            thread.interrupt();
            throw new FaultException(thread.getName() + " timed out while finishing round " + rounds.get());
        }
    }

    private void run() {
        try {
            boolean more = true;
            while (more && stopping.getCount() > 0) {
                more = step.take(rounds.get());
                rounds.incrementAndGet();
                if (more) {
                    more = !stopping.await(period.toNanos(), TimeUnit.NANOSECONDS);
                }
            }
        } catch (RuntimeException e) {
            failure = e;
        } catch (InterruptedException e) {
            failure = new FaultException(thread.getName() + " was interrupted", e);
        }
    }
}
