package io.schism.base.spi.thread;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/** Creates daemon threads, which do not keep the JVM alive. */
public final class DaemonThread {
    private DaemonThread() {}

    /** Creates and starts a daemon thread. */
    public static Thread start(String name, Runnable work) {
        Thread thread = of(name, work);
        thread.start();
        return thread;
    }

    /** Creates a daemon thread without starting it. */
    public static Thread of(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Returns a factory for daemon threads that all have the given name. */
    public static ThreadFactory named(String name) {
        return work -> of(name, work);
    }

    /** Applies an action to all elements at once, each on a daemon thread, and waits for all of them. */
    public static <T> void forEach(String name, Collection<T> elements, Consumer<T> action) {
        CompletableFuture.allOf(elements.stream()
                        .map(element ->
                                CompletableFuture.runAsync(() -> action.accept(element), work -> start(name, work)))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    /** Waits until the threads have ended. An interrupt is passed on to all of them, and stays set. */
    public static void joinAll(List<Thread> threads) {
        boolean interrupted = false;
        for (Thread thread : threads) {
            while (thread.isAlive()) {
                try {
                    thread.join();
                } catch (InterruptedException e) {
                    interrupted = true;
                    threads.forEach(Thread::interrupt);
                }
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
