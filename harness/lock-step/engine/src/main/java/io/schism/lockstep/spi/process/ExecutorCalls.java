package io.schism.lockstep.spi.process;

import static io.schism.lockstep.spi.process.VirtualProcess.NEVER;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/** The executors and timers of a {@link VirtualProcess}. Public only because rewritten classes call it. */
public final class ExecutorCalls {
    private ExecutorCalls() {}

    /** Returns the executor for the asynchronous stages of a future that name none. */
    public static Executor commonPool() {
        VirtualProcess process = Strand.require().process;
        return task -> process.spawn("common-pool", task::run);
    }

    @Replaces
    public static Executor defaultExecutor(CompletableFuture<?> future) {
        Executor executor = future.defaultExecutor();
        return executor.equals(ForkJoinPool.commonPool()) ? commonPool() : executor;
    }

    @Replaces(Executors.class)
    public static ExecutorService newVirtualThreadPerTaskExecutor() {
        return newThreadPerTaskExecutor(Thread.ofVirtual().factory());
    }

    @Replaces(Executors.class)
    public static ExecutorService newThreadPerTaskExecutor(ThreadFactory factory) {
        return VirtualExecutor.threadPerTask(factory);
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

    @Replaces
    public static <T> List<Future<T>> invokeAll(ExecutorService executor, Collection<? extends Callable<T>> tasks)
            throws InterruptedException {
        return invokeAll(executor, tasks, NEVER, NANOSECONDS);
    }

    @Replaces
    public static <T> List<Future<T>> invokeAll(
            ExecutorService executor, Collection<? extends Callable<T>> tasks, long time, TimeUnit unit)
            throws InterruptedException {
        List<Future<T>> futures = submitAll(executor, tasks);
        try {
            Strand.require().await(() -> allDone(futures), unit.toNanos(time));
            return futures;
        } finally {
            futures.forEach(future -> future.cancel(true));
        }
    }

    @Replaces
    public static <T> List<Future<T>> invokeAllUninterruptibly(
            ForkJoinPool pool, Collection<? extends Callable<T>> tasks) {
        List<Future<T>> futures = submitAll(pool, tasks);
        Strand.require().awaitUninterruptibly(() -> allDone(futures));
        return futures;
    }

    @Replaces
    public static <T> T invokeAny(ExecutorService executor, Collection<? extends Callable<T>> tasks)
            throws InterruptedException, ExecutionException, TimeoutException {
        return invokeAny(executor, tasks, NEVER, NANOSECONDS);
    }

    @Replaces
    public static <T> T invokeAny(
            ExecutorService executor, Collection<? extends Callable<T>> tasks, long time, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (tasks.isEmpty()) {
            throw new IllegalArgumentException("there are no tasks");
        }
        CompletableFuture<T> first = new CompletableFuture<>();
        List<Future<Boolean>> futures = new ArrayList<>();
        try {
            tasks.forEach(task -> futures.add(executor.submit(() -> first.complete(task.call()))));
            if (!Strand.require().await(() -> first.isDone() || allDone(futures), unit.toNanos(time))) {
                throw new TimeoutException();
            }
            if (!first.isDone()) {
                futures.getLast().get(); // all have failed, so this throws
            }
            return first.resultNow();
        } catch (CancellationException e) {
            throw new ExecutionException(e);
        } finally {
            futures.forEach(future -> future.cancel(true));
        }
    }

    private static <T> List<Future<T>> submitAll(ExecutorService executor, Collection<? extends Callable<T>> tasks) {
        List<Future<T>> futures = new ArrayList<>();
        tasks.forEach(task -> futures.add(executor.submit(task)));
        return futures;
    }

    private static boolean allDone(List<? extends Future<?>> futures) {
        return futures.stream().allMatch(Future::isDone);
    }

    @Replaces(CompletableFuture.class)
    public static Executor delayedExecutor(long delay, TimeUnit unit) {
        return delayedExecutor(delay, unit, Runnable::run);
    }

    @Replaces(CompletableFuture.class)
    public static Executor delayedExecutor(long delay, TimeUnit unit, Executor executor) {
        return task -> VirtualExecutor.later(unit.toNanos(delay), () -> executor.execute(task));
    }

    /** Receives each new timer. Its tasks run on strands, and its real thread would only keep the class loader alive. */
    public static void created(Timer timer) {
        if (Strand.current() != null) {
            timer.cancel();
        }
    }

    @Replaces
    public static void schedule(Timer timer, TimerTask task, Date time) {
        schedule(timer, task, time, 0);
    }

    @Replaces
    public static void scheduleAtFixedRate(Timer timer, TimerTask task, Date time, long period) {
        schedule(timer, task, time, period);
    }

    @Replaces
    @SuppressWarnings("JavaUtilDate") // it must have the parameters of what it replaces
    public static void schedule(Timer timer, TimerTask task, Date time, long period) {
        schedule(timer, task, ClockCalls.millisUntil(time.getTime()), period);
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
