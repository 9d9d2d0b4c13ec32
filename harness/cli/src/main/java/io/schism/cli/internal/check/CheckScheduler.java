package io.schism.cli.internal.check;

import io.schism.base.spi.thread.DaemonThread;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import shaded.schism.org.apache.commons.io.function.IOConsumer;

/**
 * Runs jobs on several threads, and delivers their results in order. Each job first tries with a share of the
 * resources. If that does not settle it, it runs alone, so that its neighbors cannot change its result.
 */
final class CheckScheduler {
    /** How far each thread may run ahead of a slow job. This bounds the results that wait in memory. */
    private static final int AHEAD_PER_THREAD = 128;

    private CheckScheduler() {}

    /** Work that can be repeated. */
    interface Job<R> {
        /**
         * Tries the work beside other jobs. Returns empty, or throws, if it must run alone.
         *
         * @param sharers the number of jobs that may run at once, including this one
         */
        Optional<R> shared(int sharers) throws IOException;

        /** Does the work while no other job runs. */
        R alone() throws IOException;
    }

    /** Runs the jobs, and passes each result to the consumer on the calling thread. */
    static <R> void run(List<? extends Job<R>> jobs, int threads, IOConsumer<R> consumer) throws IOException {
        int sharers = Math.min(threads, jobs.size());
        if (sharers <= 1) {
            for (Job<R> job : jobs) {
                consumer.accept(job.alone());
            }
            return;
        }
        ReadWriteLock machine = new ReentrantReadWriteLock(true);
        ExecutorService workers = Executors.newFixedThreadPool(sharers, DaemonThread.named("schism-check"));
        try {
            Iterator<? extends Job<R>> unstarted = jobs.iterator();
            Deque<Future<Optional<R>>> started = new ArrayDeque<>();
            for (Job<R> job : jobs) {
                while (unstarted.hasNext() && started.size() / sharers < AHEAD_PER_THREAD) {
                    Job<R> next = unstarted.next();
                    started.add(workers.submit(() -> shared(next, sharers, machine)));
                }
                Optional<R> result = await(started.remove());
                consumer.accept(result.isPresent() ? result.get() : alone(job, machine));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the check was interrupted");
        } finally {
            workers.shutdownNow();
        }
    }

    private static <R> Optional<R> shared(Job<R> job, int sharers, ReadWriteLock machine)
            throws IOException, InterruptedException {
        machine.readLock().lockInterruptibly();
        try {
            return job.shared(sharers);
        } finally {
            machine.readLock().unlock();
        }
    }

    private static <R> R alone(Job<R> job, ReadWriteLock machine) throws IOException, InterruptedException {
        machine.writeLock().lockInterruptibly();
        try {
            return job.alone();
        } finally {
            machine.writeLock().unlock();
        }
    }

    private static <R> Optional<R> await(Future<Optional<R>> attempt) throws InterruptedException {
        try {
            return attempt.get();
        } catch (ExecutionException e) {
            return Optional.empty(); // A neighbor may have filled the heap. Any other failure recurs alone.
        }
    }
}
