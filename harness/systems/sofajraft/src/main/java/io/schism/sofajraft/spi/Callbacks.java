package io.schism.sofajraft.spi;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Waits for callbacks that a state machine may run on any thread, at any later time. A timeout cannot distinguish a
 * slow callback from a forgotten one, but the garbage collector can: an unreachable callback never runs.
 */
final class Callbacks {
    private static final Duration FIRST_COLLECTION = Duration.ofMillis(100);

    private Callbacks() {}

    /**
     * Returns the result that a callback completes, or empty if the callback was collected before it ran.
     *
     * @param callback must end with a {@link java.lang.ref.Reference#reachabilityFence}, or it can be collected while
     *     it runs
     */
    static <T> Optional<T> await(CompletableFuture<T> result, WeakReference<?> callback) throws InterruptedException {
        for (Duration wait = FIRST_COLLECTION; ; wait = wait.multipliedBy(2)) {
            try {
                return Optional.of(result.get(wait.toMillis(), TimeUnit.MILLISECONDS));
            } catch (ExecutionException e) {
                throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
            } catch (TimeoutException e) {
                System.gc();
                if (callback.refersTo(null) && !result.isDone()) {
                    return Optional.empty();
                }
            }
        }
    }
}
