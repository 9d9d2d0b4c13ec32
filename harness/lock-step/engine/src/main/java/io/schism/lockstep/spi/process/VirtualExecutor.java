package io.schism.lockstep.spi.process;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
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
    private boolean threadPerTask;

    /** The state of this executor in one process. */
    private static final class Workers {
        final Queue<Runnable> tasks = new ArrayDeque<>();
        final List<Thread> active = new ArrayList<>();
        final Deque<Thread> idle = new ArrayDeque<>();

        /** The tasks that run once, and whose delay has not passed. */
        final Set<Timed<?>> delayed = new HashSet<>();

        boolean shutDown;

        /** Whether {@link #close} waits for the delayed tasks, which a mere shutdown drops. */
        boolean closing;

        boolean terminated() {
            return shutDown && active.isEmpty() && (!closing || delayed.stream().allMatch(Future::isDone));
        }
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

    /** Returns an executor that starts a new thread for each task. */
    static VirtualExecutor threadPerTask(ThreadFactory factory) {
        VirtualExecutor executor = new VirtualExecutor(Integer.MAX_VALUE, factory);
        executor.threadPerTask = true;
        return executor;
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
        enqueue(workers(accepting()), task);
    }

    private void enqueue(Workers workers, Runnable task) {
        if (threadPerTask) {
            start(workers, newThread(() -> runAlone(task)));
            return;
        }
        workers.tasks.add(task);
        if (workers.active.size() < maxWorkers) {
            start(workers, workers.idle.isEmpty() ? newThread(this::work) : workers.idle.pop());
        }
    }

    private Thread newThread(Runnable body) {
        Thread thread = ThreadCalls.newThread(getThreadFactory(), body);
        if (thread == null) {
            throw new RejectedExecutionException("the factory has created no thread");
        }
        return thread;
    }

    private void start(Workers workers, Thread worker) {
        workers.active.add(worker);
        ThreadCalls.startOn(threadPerTask ? new Carrier(null) : null, worker);
    }

    private void runAlone(Runnable task) {
        try {
            task.run();
        } finally {
            workers().active.remove(Strand.require().identity);
        }
    }

    /** Starts nothing, because workers exist only while there are tasks. */
    @Override
    public boolean prestartCoreThread() {
        return false;
    }

    @Override
    public int prestartAllCoreThreads() {
        return 0;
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
        // A library's finalizer may call this.
        if (Strand.current() != null) {
            workers().shutDown = true;
        }
    }

    @Override
    public List<Runnable> shutdownNow() {
        shutdown();
        workers().closing = false;
        List<Runnable> dropped = new ArrayList<>(workers().tasks);
        workers().tasks.clear();
        workers().active.forEach(ThreadCalls::interrupt);
        return dropped;
    }

    @Override
    public void close() {
        Workers workers = workers();
        workers.closing |= !workers.shutDown && getExecuteExistingDelayedTasksAfterShutdownPolicy();
        super.close();
    }

    @Override
    public boolean isShutdown() {
        return workers().shutDown;
    }

    @Override
    public boolean isTerminated() {
        return isShutdown() && workers().terminated();
    }

    @Override
    public boolean awaitTermination(long time, TimeUnit unit) throws InterruptedException {
        return Strand.require().await(workers()::terminated, unit.toNanos(time));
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
                if (period == 0) {
                    workers(process).delayed.add(this);
                }
                process.setAlarm(time, () -> {
                    if (isDone()) {
                        workers(process).delayed.remove(this);
                    } else {
                        process.spawn("timer", this::submit);
                    }
                });
            }
            return this;
        }

        private void submit() {
            Workers workers = workers(process);
            boolean once = workers.delayed.remove(this);
            if (!isShutdown()) {
                execute(this);
            } else if (once && workers.closing) {
                enqueue(workers, this);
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
