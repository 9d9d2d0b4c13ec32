package io.schism.statemachine;

import io.schism.workloads.client.StoreException;
import java.io.IOException;

/** Carries requests to one node. Only {@link #close} is called concurrently with other methods. */
@FunctionalInterface
public interface Transport extends AutoCloseable {
    /**
     * Sends a request once and returns the node's response. Must not retry, unless the nodes detect duplicates,
     * because a write could be applied twice.
     *
     * @throws StoreException with {@link StoreException.Kind#NOT_SENT} if the request certainly never reached the node,
     *     and with {@link StoreException.Kind#TIMEOUT} if the call timeout passed
     * @throws IOException if the outcome is unknown for another reason
     */
    byte[] send(byte[] request) throws IOException;

    /** Releases the connection. Does nothing by default. */
    @Override
    default void close() {}
}
