package io.schism.nemesis.spi.run;

import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.FaultException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs a call to the cluster on a separate thread with a timeout, so that a hung call cannot keep other faults from
 * being healed.
 */
final class TimedCall {
    private TimedCall() {}

    /**
     * Runs the call and waits for its result.
     *
     * @param onLateResult receives a result that arrives after the timeout, on the call's thread
     * @throws FaultException if the call failed or timed out
     */
    static <T> T call(String description, Duration timeout, Supplier<T> work, Consumer<T> onLateResult) {
        return call(description, timeout, work, onLateResult, () -> {});
    }

    /**
     * Runs the call and waits for its result, with a callback for when it actually finishes, which may be long after
     * the timeout.
     *
     * @param onFinished runs last on the call's thread, after {@code onLateResult}
     */
    static <T> T call(
            String description, Duration timeout, Supplier<T> work, Consumer<T> onLateResult, Runnable onFinished) {
        CompletableFuture<T> future = new CompletableFuture<>();
        Thread thread = DaemonThread.of("nemesis " + description, () -> run(work, future, onLateResult, onFinished));
        start(thread);
        try {
            return future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            return resultOf(description, future);
        } catch (TimeoutException e) {
            return abandon(
                    description,
                    future,
                    thread,
                    new FaultException(description + " timed out after " + timeout.toMillis() + " ms", e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return abandon(description, future, thread, new FaultException(description + " was interrupted", e));
        }
    }

    /**
     * Stops waiting for the call, unless it has just completed, in which case its result is returned. Discarding the
     * result of a completed injection would leave a fault that is never healed.
     */
    private static <T> T abandon(
            String description, CompletableFuture<T> future, Thread thread, FaultException failure) {
        if (future.completeExceptionally(failure)) {
            thread.interrupt();
            throw failure;
        }
        return resultOf(description, future);
    }

    private static <T> T resultOf(String description, CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw cause instanceof FaultException known
                    ? known
                    : new FaultException(description + " failed: " + cause, cause);
        }
    }

    /** Reports any exception or error through the future, so that other faults are still healed. */
    private static <T> void run(
            Supplier<T> work, CompletableFuture<T> future, Consumer<T> onLateResult, Runnable onFinished) {
        try {
            T result = work.get();
            if (!future.complete(result)) {
                onLateResult.accept(result);
            }
        } catch (RuntimeException | Error e) {
            future.completeExceptionally(e); // no effect if the call has already timed out
        } finally {
            onFinished.run();
        }
    }

    // If no thread can be created, run on the current one: healing without a timeout is better than not healing.
    @SuppressWarnings("DoNotCall")
    private static void start(Thread thread) {
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            thread.run();
        }
    }
}
