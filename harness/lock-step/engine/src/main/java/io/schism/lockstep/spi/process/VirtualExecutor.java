package io.schism.lockstep.spi.process;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Takes the place of every thread pool in a {@link VirtualProcess}, and so has the constructors of both of its
 * superclasses. Its queue is unbounded, and its workers exist only while there are tasks. If a static field shares it,
 * each process has workers of its own. Public only because rewritten classes create it.
 */
public class VirtualExecutor extends ScheduledThreadPoolExecutor {
    private static final ThreadFactory UNNAMED = task -> new Thread(task, "pool");

    private final int maxWorkers;

    /** The state of this executor in one process. */
    private static final class Workers {
        final Queue<Runnable> tasks = new ArrayDeque<>();
        final List<Thread> active = new ArrayList<>();
        final Deque<Thread> idle = new ArrayDeque<>();
        boolean shutDown;
    }

    public VirtualExecutor(int size) {
        this(size, UNNAMED);
    }

    public VirtualExecutor(int size, ThreadFactory factory) {
        super(0, factory);
        maxWorkers = Math.max(1, size);
    }

    public VirtualExecutor(int size, RejectedExecutionHandler handler) {
        this(size);
    }

    public VirtualExecutor(int size, ThreadFactory factory, RejectedExecutionHandler handler) {
        this(size, factory);
    }

    public VirtualExecutor(int core, int max, long keepAlive, TimeUnit unit, BlockingQueue<Runnable> queue) {
        this(core, max, keepAlive, unit, queue, UNNAMED);
    }

    /** A pool grows beyond its core size only when its queue is full. */
    public VirtualExecutor(
            int core, int max, long keepAlive, TimeUnit unit, BlockingQueue<Runnable> queue, ThreadFactory factory) {
        this(queue.remainingCapacity() == 0 ? max : core, factory);
    }

    public VirtualExecutor(
            int core,
            int max,
            long keepAlive,
            TimeUnit unit,
            BlockingQueue<Runnable> queue,
            RejectedExecutionHandler handler) {
        this(core, max, keepAlive, unit, queue);
    }

    public VirtualExecutor(
            int core,
            int max,
            long keepAlive,
            TimeUnit unit,
            BlockingQueue<Runnable> queue,
            ThreadFactory factory,
            RejectedExecutionHandler handler) {
        this(core, max, keepAlive, unit, queue, factory);
    }

    /** Runs a task on a thread of its own after a delay in nanoseconds. */
    static void later(long delay, Runnable task) {
        VirtualProcess process = Strand.require().process;
        process.setAlarm(process.after(delay), () -> process.spawn("timer", task::run));
    }

    private Workers workers(VirtualProcess process) {
        return process.attachment(this, Workers.class, Workers::new);
    }

    private Workers workers() {
        return workers(Strand.require().process);
    }

    @Override
    public void execute(Runnable task) {
        VirtualProcess process = accepting();
        Workers workers = workers(process);
        workers.tasks.add(task);
        if (workers.active.size() < maxWorkers) {
            Thread worker = workers.idle.isEmpty() ? getThreadFactory().newThread(this::work) : workers.idle.pop();
            workers.active.add(worker);
            ThreadCalls.start(worker);
        }
    }

    @Override
    public <T> List<Future<T>> invokeAll(Collection<? extends Callable<T>> tasks) {
        List<Future<T>> results = new ArrayList<>();
        tasks.forEach(task -> results.add(submit(task)));
        Strand.require().awaitUninterruptibly(() -> results.stream().allMatch(Future::isDone));
        return results;
    }

    private VirtualProcess accepting() {
        if (isShutdown()) {
            throw new RejectedExecutionException("the executor has been shut down");
        }
        return Strand.require().process;
    }

    private void work() {
        Strand strand = Strand.require();
        Workers workers = workers();
        while (!workers.tasks.isEmpty() && !strand.process.unwinding()) {
            strand.interrupted = false;
            try {
                workers.tasks.remove().run();
            } catch (RuntimeException | Error e) {
                strand.report(e);
            }
        }
        workers.active.remove(strand.identity);
        workers.idle.push(strand.identity);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return schedule(Executors.callable(task), delay, unit);
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        return new Timed<>(task, 0).after(unit.toNanos(delay));
    }

    /** Skips the runs that a pause has made it miss. */
    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long delay, long period, TimeUnit unit) {
        return scheduleWithFixedDelay(task, delay, period, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long delay, long period, TimeUnit unit) {
        return new Timed<>(Executors.callable(task), unit.toNanos(period)).after(unit.toNanos(delay));
    }

    @Override
    public void shutdown() {
        // The JDK shuts down some executors when they are collected.
        if (Strand.current() != null) {
            workers().shutDown = true;
        }
    }

    @Override
    public List<Runnable> shutdownNow() {
        shutdown();
        List<Runnable> dropped = new ArrayList<>(workers().tasks);
        workers().tasks.clear();
        workers().active.forEach(ThreadCalls::interrupt);
        return dropped;
    }

    @Override
    public boolean isShutdown() {
        return workers().shutDown;
    }

    @Override
    public boolean isTerminated() {
        return isShutdown() && workers().active.isEmpty();
    }

    @Override
    public boolean awaitTermination(long time, TimeUnit unit) throws InterruptedException {
        Workers workers = workers();
        return Strand.require().await(() -> workers.shutDown && workers.active.isEmpty(), unit.toNanos(time));
    }

    /** A task that runs after a delay, and again after each period unless that is 0. */
    private final class Timed<V> extends FutureTask<V> implements ScheduledFuture<V> {
        private final VirtualProcess process = accepting();
        private final long period;
        private long time;

        Timed(Callable<V> task, long period) {
            super(task);
            this.period = period;
        }

        Timed<V> after(long delay) {
            time = process.after(delay);
            if (delay <= 0) {
                execute(this);
            } else {
                process.setAlarm(time, () -> {
                    if (!isDone()) {
                        process.spawn("timer", this::submit);
                    }
                });
            }
            return this;
        }

        private void submit() {
            if (!isShutdown()) {
                execute(this);
            }
        }

        @Override
        public void run() {
            if (period == 0) {
                super.run();
            } else if (runAndReset()) {
                var _ = after(period);
            }
        }

        /** Never interrupts, because that would reach the carrier. */
        @Override
        public boolean cancel(boolean interrupt) {
            return super.cancel(false);
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(time - process.now, NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(NANOSECONDS), other.getDelay(NANOSECONDS));
        }
    }
}
