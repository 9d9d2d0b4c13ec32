package io.schism.local.internal.proxy;

import io.schism.api.environment.InternalFailure;
import io.schism.base.spi.thread.DaemonThread;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A single-threaded selector loop with timers. All proxy state is confined to this thread, so it needs no locks and an
 * impairment starts on all its links atomically. Other threads submit work with {@link #call}.
 */
final class EventLoop implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final long CALL_TIMEOUT_SECONDS = 10;

    private final Selector selector;
    private final Thread thread;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final List<Runnable> completions = new ArrayList<>();
    private final PriorityQueue<Timer> timers = new PriorityQueue<>();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private long timerSequence;
    private boolean closePending;
    private volatile boolean closed;
    private final AtomicReference<@Nullable InternalFailure> firstDefect = new AtomicReference<>();

    /** A callback for a channel that is ready for I/O. */
    @FunctionalInterface
    interface Handler {
        void ready(SelectionKey key);
    }

    EventLoop(String name) {
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        thread = DaemonThread.of(name, this::run);
        thread.setUncaughtExceptionHandler((dead, error) -> report(error));
        thread.start();
    }

    /** Runs the task on the loop and returns its result, or rethrows its exception. */
    <T> T call(Supplier<T> task) {
        if (Thread.currentThread() == thread) {
            return task.get();
        }
        CompletableFuture<T> future = new CompletableFuture<>();
        tasks.add(() -> {
            try {
                T result = task.get();
                completions.add(() -> future.complete(result));
            } catch (RuntimeException e) {
                completions.add(() -> future.completeExceptionally(e));
            }
        });
        if (closed) {
            throw new IllegalStateException("the proxy is closed");
        }
        selector.wakeup();
        try {
            return future.get(CALL_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw new IllegalStateException("the proxy did not respond within " + CALL_TIMEOUT_SECONDS + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the proxy", e);
        }
    }

    /**
     * Runs the task on the loop and waits for it, unless the loop is closed. Records an exception from the task as an
     * internal failure.
     */
    void callUnlessClosed(Runnable task) {
        try {
            call(() -> {
                runSafely(task);
                return true;
            });
        } catch (IllegalStateException e) {
            if (!closed) {
                throw e;
            }
        }
    }

    /** Runs the task on the loop without waiting for it. Tasks run in order, and not at all once the loop is closed. */
    void execute(Runnable task) {
        tasks.add(task);
        selector.wakeup();
    }

    /**
     * Schedules the task for when {@link System#nanoTime()} reaches the given time. It cannot be cancelled. Call only
     * on the loop.
     */
    void at(long nanoTime, Runnable task) {
        timers.add(new Timer(nanoTime, timerSequence++, task));
    }

    /** Returns a cleared buffer that is valid until the current handler returns. Call only on the loop. */
    ByteBuffer scratch() {
        buffer.clear();
        return buffer;
    }

    /** Registers a channel with the selector. Call only on the loop. */
    SelectionKey register(SelectableChannel channel, int operations, Handler handler) throws IOException {
        channel.configureBlocking(false);
        return channel.register(selector, operations, handler);
    }

    /**
     * Closes a channel and ensures that its socket is released before {@link #call} returns. A registered socket
     * otherwise stays open until the next select. Call only on the loop.
     */
    void closeNow(SelectableChannel channel) {
        closeQuietly(channel);
        closePending = true;
    }

    void report(Throwable defect) {
        firstDefect.compareAndSet(null, new InternalFailure("the proxy failed with " + defect, System.nanoTime()));
    }

    /** Returns the first internal error of the proxy, if there was one. */
    Optional<InternalFailure> firstDefect() {
        return Optional.ofNullable(firstDefect.get());
    }

    private void run() {
        while (!closed) {
            select(untilNextTimer());
            runTimers();
            runTasks();
        }
        // Complete the calls that were submitted just before the loop was closed.
        runTasks();
        for (SelectionKey key : selector.keys()) {
            closeQuietly(key.channel());
        }
        closeQuietly(selector);
    }

    /**
     * Selects like {@link Selector#select(java.util.function.Consumer, long)}, but does not block if {@code millis} is
     * negative.
     */
    private void select(long millis) {
        try {
            if (millis < 0) {
                selector.selectNow(this::dispatch);
                return;
            }
            selector.select(this::dispatch, millis);
        } catch (IOException e) {
            report(new UncheckedIOException(e));
        }
    }

    private void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            runSafely(task);
        }
        completeCalls();
    }

    /** Wakes the threads waiting in {@link #call}, after releasing any sockets that their tasks closed. */
    private void completeCalls() {
        if (closePending) {
            closePending = false;
            select(-1);
        }
        completions.forEach(Runnable::run);
        completions.clear();
    }

    private void dispatch(SelectionKey key) {
        runSafely(() -> {
            if (key.isValid() && key.attachment() instanceof Handler handler) {
                handler.ready(key);
            }
        });
    }

    /**
     * Runs a task and records its exception instead of throwing it. A failure in one connection must not stop all
     * traffic, which would look like a partition.
     */
    private void runSafely(Runnable task) {
        try {
            task.run();
        } catch (CancelledKeyException e) {
            // An earlier handler in the same select round closed the channel.
        } catch (RuntimeException e) {
            report(e);
        }
    }

    private void runTimers() {
        long now = System.nanoTime();
        for (Timer next = timers.peek(); next != null && next.time - now <= 0; next = timers.peek()) {
            timers.poll();
            runSafely(next.task);
        }
    }

    /**
     * Returns the select timeout in milliseconds: 0 blocks indefinitely and -1 does not block. Rounds up to avoid
     * spinning through the last millisecond.
     */
    private long untilNextTimer() {
        Timer next = timers.peek();
        if (next == null) {
            return 0;
        }
        long nanos = next.time - System.nanoTime();
        return nanos <= 0 ? -1 : nanos / 1_000_000 + 1;
    }

    static void closeQuietly(AutoCloseable closeable) {
        try {
            closeable.close();
        } catch (Exception e) {
            // A socket that fails to close is already unusable.
        }
    }

    @Override
    public void close() {
        closed = true;
        selector.wakeup();
        try {
            thread.join(TimeUnit.SECONDS.toMillis(CALL_TIMEOUT_SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private record Timer(long time, long order, Runnable task) implements Comparable<Timer> {
        @Override
        public int compareTo(Timer other) {
            int byTime = Long.signum(time - other.time);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }
}
