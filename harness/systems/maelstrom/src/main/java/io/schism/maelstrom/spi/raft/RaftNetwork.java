package io.schism.maelstrom.spi.raft;

import io.schism.checkers.history.Operation;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * The network of Maelstrom nodes that implement Raft, for a caller that decides the fate of each message. The
 * {@code maelstrom} system implements it for the workload {@code lin-kv}. Thread-safe.
 */
public interface RaftNetwork {
    /**
     * Passes all messages between nodes to a router. Call this before the nodes start.
     *
     * @param clock the time of the events, in nanoseconds
     */
    void steer(LongSupplier clock, Router router);

    /**
     * Sends a {@code read} or {@code write} to the invocation's node, as a new client.
     *
     * @return the completion, with the invocation's index and time; never completed if the node does not respond.
     *     Its error is the body of a response that is not ok.
     */
    CompletableFuture<Operation> request(Operation invocation);

    /** Returns whether a node is running and has responded to {@code init}. */
    boolean isReady(Node node);

    /** Returns whether any node has created a file in {@code $SCHISM_DATA}. */
    boolean storesData();

    /** Returns a sentence for each way in which the indexes of the trace differ from those that the nodes sent. */
    List<String> notes();

    /** Sees the Raft trace and routes the messages. Its methods are called one at a time, and must not block. */
    interface Router {
        /** Receives the next event. A {@link RaftEvent.Gap} says which message was not understood, and is the last. */
        void observe(RaftEvent event);

        /** Receives a message after its {@link RaftEvent.Sent} event. It is held until it is delivered or dropped. */
        void route(InTransit message);
    }

    /**
     * A message from one node to another. Its actions run on any thread, and each delivery makes a copy.
     *
     * @param raft its meaning; empty if it is no Raft message, like a forwarded request
     */
    record InTransit(String from, String to, Optional<RaftMessage> raft, Runnable deliver, Runnable drop) {}
}
