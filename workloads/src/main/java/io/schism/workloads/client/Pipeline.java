package io.schism.workloads.client;

import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreResponse;
import java.util.function.Supplier;

/**
 * A client library that sends requests without waiting for earlier responses. The store must apply each request at most
 * once, however often the library retries it, and the successful ones in the order of sending. Not thread-safe.
 */
@FunctionalInterface
public interface Pipeline {
    /**
     * Sends a request through the store's log, even if it only reads, and returns at once.
     *
     * @return a supplier that waits for the response, and throws {@link StoreException} if the request fails or the
     *     call timeout, which begins now, passes
     */
    Supplier<StoreResponse> send(StoreRequest request);
}
