package io.schism.workloads.client;

import java.util.Optional;

/**
 * A client connection that is pinned to one node. Every call has a timeout and is never retried. Not thread-safe,
 * except for {@link #close()}.
 */
public interface Session extends AutoCloseable {
    /** Returns the given capability, such as {@code KeyValue.class}, or empty if the system lacks it. */
    <T> Optional<T> capability(Class<T> type);

    /**
     * Returns a capability that the system is known to have.
     *
     * @throws java.util.NoSuchElementException if the system lacks it
     */
    default <T> T require(Class<T> type) {
        return capability(type).orElseThrow();
    }

    @Override
    void close();
}
