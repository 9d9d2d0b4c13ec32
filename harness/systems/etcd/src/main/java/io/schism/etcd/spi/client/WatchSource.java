package io.schism.etcd.spi.client;

import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.Optional;
import shaded.schism.io.etcd.jetcd.api.WatchResponse;

/** The raw events and progress notifications of a watch. Not thread-safe, except for {@link #close}. */
interface WatchSource extends AutoCloseable {
    /**
     * Returns the next response, or empty if none arrives within the timeout.
     *
     * @throws StoreException if the watch has ended
     */
    Optional<WatchResponse> next(Duration timeout);

    /** Returns how often {@link #next} can be called without waiting. */
    int available();

    /** Requests a progress notification, which arrives as a response without events. */
    void requestProgress();

    @Override
    void close();
}
