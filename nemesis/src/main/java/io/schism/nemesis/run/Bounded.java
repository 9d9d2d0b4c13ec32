package io.schism.nemesis.run;

import io.schism.nemesis.DaemonThread;
import io.schism.nemesis.FaultException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Calls a port on a separate thread with a timeout, so that a hung call cannot keep other faults from being healed. */
final class Bounded {
    private Bounded() {}

    /**
     * Runs the call and waits for its result.
     *
     * @param late receives a result that arrives after the timeout, on the call's thread
     * @throws FaultException if the call failed or timed out
     */
    static <T> T call(String what, Duration limit, Supplier<T> work, Consumer<T> late) {
        return call(what, limit, work, late, () -> {});
    }

    /**
     * Runs the call and waits for its result, with a callback for when it actually finishes, which may be long after
     * the timeout.
     *
     * @param ended runs last on the call's thread, after {@code late}
     */
    static <T> T call(String what, Duration limit, Supplier<T> work, Consumer<T> late, Runnable ended) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        Thread thread = DaemonThread.of("nemesis " + what, () -> run(work, answer, late, ended));
        start(thread);
        try {
            return answer.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            return answered(what, answer);
        } catch (TimeoutException e) {
            return given(
                    what, answer, thread, new FaultException(what + " timed out after " + limit.toMillis() + " ms", e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return given(what, answer, thread, new FaultException(what + " was interrupted", e));
        }
    }

    /**
     * Abandons the call unless it has just completed. Discarding that result would leave a fault that is never healed.
     */
    private static <T> T given(String what, CompletableFuture<T> answer, Thread thread, FaultException up) {
        if (answer.completeExceptionally(up)) {
            thread.interrupt();
            throw up;
        }
        return answered(what, answer);
    }

    private static <T> T answered(String what, CompletableFuture<T> answer) {
        try {
            return answer.join();
        } catch (CompletionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw cause instanceof FaultException known ? known : new FaultException(what + " failed: " + cause, cause);
        }
    }

    /** Reports any exception or error through the future, so that other faults are still healed. */
    private static <T> void run(Supplier<T> work, CompletableFuture<T> answer, Consumer<T> late, Runnable ended) {
        try {
            T result = work.get();
            if (!answer.complete(result)) {
                late.accept(result);
            }
        } catch (RuntimeException | Error e) {
            answer.completeExceptionally(e); // no effect if the call has already timed out
        } finally {
            ended.run();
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
