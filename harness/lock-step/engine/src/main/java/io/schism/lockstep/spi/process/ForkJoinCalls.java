package io.schism.lockstep.spi.process;

import java.util.Collection;
import java.util.List;
import java.util.Spliterator;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.BaseStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The fork-join tasks and parallel streams of a {@link VirtualProcess}. A stream becomes sequential, and a forked task
 * gets a thread of its own. Public only because rewritten classes call it.
 */
public final class ForkJoinCalls {
    private ForkJoinCalls() {}

    @Replaces
    public static <T> Stream<T> parallelStream(Collection<T> collection) {
        return collection.stream();
    }

    @Replaces
    public static BaseStream<?, ?> parallel(BaseStream<?, ?> stream) {
        return stream;
    }

    @Replaces(StreamSupport.class)
    public static <T> Stream<T> stream(Spliterator<T> elements, boolean parallel) {
        return StreamSupport.stream(elements, false);
    }

    @Replaces(ForkJoinPool.class)
    public static ForkJoinPool commonPool() {
        return new VirtualForkJoinPool();
    }

    @Replaces(Executors.class)
    public static ExecutorService newWorkStealingPool() {
        return new VirtualForkJoinPool();
    }

    @Replaces(Executors.class)
    public static ExecutorService newWorkStealingPool(int parallelism) {
        return new VirtualForkJoinPool(parallelism);
    }

    @Replaces
    public static <T> ForkJoinTask<T> fork(ForkJoinTask<T> task) {
        ExecutorCalls.commonPool().execute(task::quietlyInvoke);
        return task;
    }

    @Replaces
    public static <T> T join(ForkJoinTask<T> task) {
        quietlyJoin(task);
        return task.join();
    }

    @Replaces
    public static void quietlyJoin(ForkJoinTask<?> task) {
        Strand.require().awaitUninterruptibly(task::isDone);
    }

    @Replaces
    public static boolean quietlyJoin(ForkJoinTask<?> task, long time, TimeUnit unit) throws InterruptedException {
        return task.isDone() || Strand.require().await(task::isDone, unit.toNanos(time));
    }

    @Replaces
    public static boolean quietlyJoinUninterruptibly(ForkJoinTask<?> task, long time, TimeUnit unit) {
        if (!task.isDone()) {
            Strand strand = Strand.require();
            strand.block(task::isDone, strand.process.after(unit.toNanos(time)));
        }
        return task.isDone();
    }

    @Replaces(ForkJoinTask.class)
    public static void invokeAll(ForkJoinTask<?> first, ForkJoinTask<?> second) {
        invokeAll(List.of(first, second));
    }

    @Replaces(ForkJoinTask.class)
    public static void invokeAll(ForkJoinTask<?>... tasks) {
        invokeAll(List.of(tasks));
    }

    @Replaces(ForkJoinTask.class)
    public static <T extends ForkJoinTask<?>> Collection<T> invokeAll(Collection<T> tasks) {
        for (ForkJoinTask<?> task : tasks) {
            var _ = fork(task);
        }
        for (ForkJoinTask<?> task : tasks) {
            var _ = join(task);
        }
        return tasks;
    }
}
