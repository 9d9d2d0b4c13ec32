package io.schism.ratis.spi.store;

import io.schism.statemachine.Route;
import io.schism.statemachine.WireFormat;
import java.util.List;
import java.util.UUID;

/** A request to a node. */
public sealed interface Request {
    /** Returns a read that takes the usual path through Ratis, but never reaches the application. */
    static Execute ping() {
        return new Execute(WireFormat.request(Route.READ, "ping", List.of()), false);
    }

    /**
     * Executes a request of the state machine.
     *
     * @param command the request, which the receiver owns
     * @param forwarded whether another node forwarded the request, in which case it is not forwarded again
     */
    record Execute(byte[] command, boolean forwarded) implements Request {}

    /**
     * One attempt at a write, from the node that a client sent it to. Must be sent to the leader.
     *
     * @param client identifies the write together with {@code call}, in all its attempts
     * @param after an index that was applied before the first attempt
     */
    @SuppressWarnings("ArrayRecordComponent") // only sent, never compared
    record Attempt(byte[] command, UUID client, long call, long after) implements Request {}

    /**
     * Requests the node's status. Never goes through the log.
     *
     * @param index the log index of the digest to return, or 0 for the last applied index
     */
    record Inspect(long index) implements Request {}

    /** Requests the node's serialized state. Never goes through the log. */
    record State() implements Request {}

    /** Makes the receiving node take a snapshot. */
    record TakeSnapshot() implements Request {}

    /** Transfers leadership to another node. Must be sent to the leader. */
    record TransferLeadership(String node) implements Request {}

    /** Requests the members in the node's current configuration. */
    record Members() implements Request {}

    /** Starts a membership change that keeps the members, and does not wait for it. Must be sent to the leader. */
    record Reconfigure() implements Request {}

    /**
     * Adds a member, removes one, or does both in one step. Must be sent to the leader.
     *
     * @param added the name of the member to add, or an empty string
     * @param address the advertised address of the member to add
     * @param removed the name of the member to remove, or an empty string
     */
    record ChangeMembers(String added, String address, String removed) implements Request {}
}
