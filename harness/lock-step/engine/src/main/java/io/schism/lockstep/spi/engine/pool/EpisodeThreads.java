package io.schism.lockstep.spi.engine.pool;

import io.schism.base.InputException;
import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.core.spi.jvm.Heap;
import io.schism.lockstep.spi.step.SteppedProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** One thread per job. The pools of both builds share them, so each build gets the share that it needs. Thread-safe. */
final class EpisodeThreads {
    private final int size;
    private final BlockingDeque<Runnable> queue = new LinkedBlockingDeque<>();
    private final Queue<Runnable> suspended = new ConcurrentLinkedQueue<>();
    private final ExecutorService executor;
    private final Set<Thread> members = ConcurrentHashMap.newKeySet();
    private final AtomicLong awaitedNanos = new AtomicLong();

    private static final class Suspendable<T> extends FutureTask<T> {
        Suspendable(Callable<T> task) {
            super(task);
        }
    }

    EpisodeThreads(int size) {
        this.size = size;
        executor = new ThreadPoolExecutor(size, size, 0, TimeUnit.SECONDS, queue, DaemonThread.named("schism-episode"));
    }

    int size() {
        return size;
    }

    /** Runs a task once on each thread. The first call starts the threads, and must precede any other task. */
    synchronized <T> List<T> runOnEach(Callable<T> task) throws IOException {
        CountDownLatch taken = new CountDownLatch(size);
        List<Future<T>> futures = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            int index = i;
            futures.add(executor.submit(() -> {
                // No thread may take two of these tasks.
                taken.countDown();
                taken.await();
                if (members.add(Thread.currentThread())) {
                    SteppedProcess.pinThread(index, size);
                }
                return task.call();
            }));
        }
        List<T> results = new ArrayList<>();
        for (Future<T> future : futures) {
            results.add(await(future));
        }
        return results;
    }

    /** Queues a task that can be {@linkplain #suspendQueued suspended}. */
    <T> Future<T> submit(Callable<T> task) {
        FutureTask<T> result = new Suspendable<>(task);
        executor.execute(result);
        return result;
    }

    /** Keeps the tasks that {@link #submit} has queued so far from starting, until {@link #resumeQueued}. */
    void suspendQueued() {
        for (Runnable task : queue) {
            if (task instanceof Suspendable<?> && queue.remove(task)) {
                suspended.add(task);
            }
        }
    }

    /** Queues the suspended tasks again, in their order. */
    void resumeQueued() {
        for (Runnable task = suspended.poll(); task != null; task = suspended.poll()) {
            executor.execute(task);
        }
    }

    /**
     * Starts a task ahead of the queued ones, which its result may make unnecessary. One of these threads runs it
     * itself, because all others may be waiting too.
     */
    <T> Future<T> submitNext(Callable<T> task) {
        FutureTask<T> result = new FutureTask<>(task);
        if (members.contains(Thread.currentThread())) {
            result.run();
        } else {
            executor.execute(result);
            if (queue.removeLastOccurrence(result)) {
                queue.addFirst(result);
            }
        }
        return result;
    }

    /** Like {@link #submitNext}, and waits for the result. */
    <T> T runNext(Callable<T> task) throws IOException {
        Thread caller = Thread.currentThread();
        return await(submitNext(() -> {
            long start = System.nanoTime();
            T result = task.call();
            if (!members.contains(caller)) {
                awaitedNanos.addAndGet(System.nanoTime() - start);
            }
            return result;
        }));
    }

    /** Returns the total duration of the tasks that other threads have passed to {@link #runNext}. */
    long awaitedNanos() {
        return awaitedNanos.get();
    }

    /** Ends the threads after the queued tasks. */
    void shutdown() {
        resumeQueued();
        executor.shutdown();
    }

    /** See {@link EpisodePool#await}. */
    static <T> T await(Future<T> result) throws IOException {
        try {
            return result.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the run was interrupted", e);
        } catch (ExecutionException e) {
            if (Heap.exhaustion(e).isPresent() || e.getCause() instanceof OutOfMemoryError) {
                throw new IOException(Heap.exhaustion(e).orElse(e.getMessage()), e);
            } else if (e.getCause() instanceof IOException failure) {
                throw failure;
            } else if (e.getCause() instanceof InputException mistake) {
                throw mistake;
            }
            if (Linkage.caused(e)) {
                throw new IOException(Linkage.describe(e), e);
            }
            throw new CompletionException(e.getCause());
        }
    }
}
