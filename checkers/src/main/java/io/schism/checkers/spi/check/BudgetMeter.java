package io.schism.checkers.spi.check;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Budget;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks how much of a {@link Budget} a running check has used, and throws {@link BudgetExceededException} when a limit
 * is exceeded. The threads of one check may share a meter.
 */
public final class BudgetMeter {
    private static final int WORK_PER_DEADLINE_CHECK = 1 << 16;

    private long deadline;
    private long pausedAt;
    private final String timeoutMessage;
    private final long allowedBytes;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong steps;
    /**
     * The units of work since the last deadline check. Not atomic, because a lost update only delays the next check.
     */
    private int work;

    private BudgetMeter(long deadline, String timeoutMessage, long allowedBytes, long allowedSteps) {
        this.deadline = deadline;
        this.timeoutMessage = timeoutMessage;
        this.allowedBytes = allowedBytes;
        this.steps = new AtomicLong(allowedSteps);
    }

    /** Creates a meter whose time limit starts now. */
    public static BudgetMeter start(Budget budget) {
        return start(budget, Duration.ZERO);
    }

    /** Creates a meter for a check that continues now, and has already used some of its time. */
    public static BudgetMeter start(Budget budget, Duration spent) {
        String message =
                "the check exceeded its time limit of " + budget.time().toMillis() + " ms; increase the time budget";
        long now = System.nanoTime();
        long nanos = budget.time().toSeconds() > Long.MAX_VALUE / 2_000_000_000L
                ? Long.MAX_VALUE / 2
                : budget.time().toNanos();
        return new BudgetMeter(now + nanos - spent.toNanos(), message, budget.bytes(), Long.MAX_VALUE);
    }

    /** Returns a new meter with the same memory limit and the given fraction of the remaining time. */
    public BudgetMeter share(double fraction) {
        long now = System.nanoTime();
        long remaining = Math.max(0, deadline - now);
        return new BudgetMeter(now + (long) (remaining * fraction), timeoutMessage, allowedBytes, Long.MAX_VALUE);
    }

    /**
     * Returns a new meter with the same deadline that allows at most {@code allowedSteps} calls to {@link #checkTime}.
     * Unlike a time limit, a step limit is deterministic.
     */
    public BudgetMeter withSteps(long allowedSteps) {
        return new BudgetMeter(deadline, timeoutMessage, allowedBytes, allowedSteps);
    }

    /** Stops the clock until {@link #resume}. For incremental checks, which must not share the meter meanwhile. */
    public void pause() {
        pausedAt = System.nanoTime();
    }

    /** Restarts the clock after {@link #pause}. */
    public void resume() {
        deadline += System.nanoTime() - pausedAt;
    }

    /**
     * Counts one step and checks the deadline.
     *
     * @throws BudgetExceededException if the step limit or the deadline is exceeded, or the thread is interrupted
     */
    public void checkTime() {
        if (steps.decrementAndGet() < 0) {
            throw new BudgetExceededException("the check exceeded its step limit");
        }
        if (System.nanoTime() - deadline > 0) {
            throw new BudgetExceededException(timeoutMessage);
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new BudgetExceededException("the check was interrupted");
        }
    }

    /** Returns whether the deadline or the memory limit has been exceeded. */
    public boolean exhausted() {
        return System.nanoTime() - deadline > 0 || bytes.get() > allowedBytes;
    }

    /** Records units of work and calls {@link #checkTime} periodically. Cheap enough for inner loops. */
    public void work(int amount) {
        work += amount;
        if (work >= WORK_PER_DEADLINE_CHECK) {
            work = 0;
            checkTime();
        }
    }

    /**
     * Records an allocation in bytes, or a release if the amount is negative.
     *
     * @throws BudgetExceededException if the allocation exceeds the memory limit
     */
    public void allocate(long delta) {
        if (bytes.addAndGet(delta) > allowedBytes && delta > 0) {
            throw new BudgetExceededException("the check exceeded its memory limit of "
                    + Formats.count(allowedBytes, "byte") + "; use a larger heap or a shorter history");
        }
    }

    /** Thrown when a check exhausts its budget, which makes the verdict unknown. The message names the limit. */
    public static final class BudgetExceededException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public BudgetExceededException(String message) {
            super(message, null, false, false);
        }
    }
}
