package io.schism.nemesis.control;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Holds and drops single Raft messages between the nodes. Messages are never changed or duplicated. Thread-safe.
 *
 * <p>Where a message cannot be taken out of its connection, the effects are those of TCP: holding it also holds what
 * follows on that connection, and dropping it resets the connection. Messages that were sent together share their fate.
 */
public interface MessageControl {
    /** The types of message, as a Raft trace names them. */
    List<String> TYPES = List.of(
            "pre-vote",
            "pre-vote-response",
            "vote",
            "vote-response",
            "append",
            "append-response",
            "heartbeat",
            "heartbeat-response",
            "snapshot",
            "snapshot-response",
            "read-index",
            "read-index-response");

    /** Returns why this run cannot decode its messages, with a hint, or empty if it can. Called before the run. */
    Optional<String> unsupportedReason();

    /**
     * Shows the interceptor every message that is sent until the returned handle is closed. A message passes the
     * interceptors in the order of their registration, including those that are registered while it is held.
     */
    Interception intercept(Interceptor interceptor);

    /** Like {@link #intercept}, but ahead of all other interceptors, so that it sees each message as it is sent. */
    Interception interceptFirst(Interceptor interceptor);

    /**
     * A message that has left its sender.
     *
     * @param type one of {@link #TYPES}
     * @param rejected whether it is a response that refuses its request
     * @param description the type and the main fields, such as {@code vote: term 5, index 90, log term 4}
     */
    record Message(Link link, String type, boolean rejected, String description) {}

    /** What becomes of a message. */
    enum Fate {
        DELIVER,
        DROP
    }

    /** Decides on messages. Thread-safe, and never blocks. */
    @FunctionalInterface
    interface Interceptor {
        /** Returns the fate of a message, which is held until then. Others may complete the future first. */
        CompletableFuture<Fate> decide(Message message);
    }

    /** A registered interceptor. */
    @FunctionalInterface
    interface Interception extends AutoCloseable {
        /** Removes the interceptor, and releases the messages that it still holds. Idempotent. */
        @Override
        void close();
    }
}
