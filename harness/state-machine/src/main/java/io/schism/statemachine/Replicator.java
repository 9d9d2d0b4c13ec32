package io.schism.statemachine;

import io.schism.workloads.client.StoreException;
import java.util.concurrent.CompletableFuture;

/**
 * Connects a {@link TcpServer} to the Raft library of its node. Thread-safe.
 *
 * <p>To report that a request never entered the log, throw or complete with a {@link StoreException} of kind
 * {@link StoreException.Kind#NOT_LEADER}. Any other exception leaves the outcome of a write open, which is always safe.
 */
public interface Replicator {
    /** Appends a command to the log, and completes with the result of {@link KeyValueStateMachine#apply}. */
    CompletableFuture<byte[]> write(byte[] command);

    /**
     * Serves a linearizable read, and completes with the result of {@link KeyValueStateMachine#read}. By default, the
     * read goes through the log. Override this method to test the library's ReadIndex or lease reads.
     */
    default CompletableFuture<byte[]> read(byte[] query) {
        return write(query);
    }
}
