package io.schism.lockstep.spi.process;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The executors and timers of a {@link VirtualProcess}. Public only because rewritten classes call it. */
public final class ExecutorCalls {
    private ExecutorCalls() {}

    /** Returns the executor for the asynchronous stages of a future that name none. */
    public static Executor commonPool() {
        VirtualProcess process = Strand.require().process;
        return task -> process.spawn("common-pool", task::run);
    }

    @Replaces(Executors.class)
    public static ExecutorService newSingleThreadExecutor() {
        return new VirtualExecutor(1);
    }

    @Replaces(Executors.class)
    public static ExecutorService newSingleThreadExecutor(ThreadFactory factory) {
        return new VirtualExecutor(1, factory);
    }

    @Replaces(Executors.class)
    public static ExecutorService newFixedThreadPool(int size) {
        return new VirtualExecutor(size);
    }

    @Replaces(Executors.class)
    public static ExecutorService newFixedThreadPool(int size, ThreadFactory factory) {
        return new VirtualExecutor(size, factory);
    }

    @Replaces(Executors.class)
    public static ExecutorService newCachedThreadPool() {
        return new VirtualExecutor(Integer.MAX_VALUE);
    }

    @Replaces(Executors.class)
    public static ExecutorService newCachedThreadPool(ThreadFactory factory) {
        return new VirtualExecutor(Integer.MAX_VALUE, factory);
    }

    @Replaces(Executors.class)
    public static ScheduledExecutorService newSingleThreadScheduledExecutor() {
        return new VirtualExecutor(1);
    }

    @Replaces(Executors.class)
    public static ScheduledExecutorService newSingleThreadScheduledExecutor(ThreadFactory factory) {
        return new VirtualExecutor(1, factory);
    }

    @Replaces(Executors.class)
    public static ScheduledExecutorService newScheduledThreadPool(int size) {
        return new VirtualExecutor(size);
    }

    @Replaces(Executors.class)
    public static ScheduledExecutorService newScheduledThreadPool(int size, ThreadFactory factory) {
        return new VirtualExecutor(size, factory);
    }

    @Replaces(CompletableFuture.class)
    public static Executor delayedExecutor(long delay, TimeUnit unit) {
        return delayedExecutor(delay, unit, Runnable::run);
    }

    @Replaces(CompletableFuture.class)
    public static Executor delayedExecutor(long delay, TimeUnit unit, Executor executor) {
        return task -> VirtualExecutor.later(unit.toNanos(delay), () -> executor.execute(task));
    }

    @Replaces
    public static void schedule(Timer timer, TimerTask task, long millis) {
        schedule(timer, task, millis, 0);
    }

    @Replaces
    public static void scheduleAtFixedRate(Timer timer, TimerTask task, long millis, long period) {
        schedule(timer, task, millis, period);
    }

    @Replaces
    public static void schedule(Timer timer, TimerTask task, long millis, long period) {
        VirtualExecutor.later(MILLISECONDS.toNanos(millis), () -> {
            if (!canceled(timer).get() && !canceled(task).get()) {
                task.run();
                if (period > 0) {
                    schedule(timer, task, period, period);
                }
            }
        });
    }

    @Replaces
    public static void cancel(Timer timer) {
        timer.cancel();
        canceled(timer).set(true);
    }

    @Replaces
    public static boolean cancel(TimerTask task) {
        return !canceled(task).getAndSet(true);
    }

    private static AtomicBoolean canceled(Object timerOrTask) {
        return Strand.require().process.attachment(timerOrTask, AtomicBoolean.class, AtomicBoolean::new);
    }
}
