package io.schism.checkers.linear;

import io.schism.base.spi.thread.DaemonThread;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Runs a task for several items in parallel. No thread outlives the call. */
final class ParallelTasks {
    private ParallelTasks() {}

    /**
     * Runs the task for each item, starting them in order. The task must enforce the budget and must not throw.
     *
     * @param threads the maximum number of threads, including the calling thread
     */
    static <T> void forEach(List<T> items, int threads, Consumer<T> task) {
        AtomicInteger next = new AtomicInteger();
        Runnable work = () -> {
            for (int i = next.getAndIncrement(); i < items.size(); i = next.getAndIncrement()) {
                task.accept(items.get(i));
            }
        };
        List<Thread> workers = new ArrayList<>();
        for (int i = 1; i < Math.min(threads, items.size()); i++) {
            workers.add(DaemonThread.start("linearizable-" + i, work));
        }
        work.run();
        DaemonThread.joinAll(workers);
    }
}
