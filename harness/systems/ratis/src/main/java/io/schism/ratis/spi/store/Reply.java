package io.schism.ratis.spi.store;

import io.schism.checkers.raft.RaftEvent.Configured;
import io.schism.wire.spi.ratis.RatisDecoder;
import io.schism.workloads.client.StoreException.Kind;
import java.util.List;
import java.util.Optional;

/** A response from a node. */
public sealed interface Reply {
    /** The state machine's response to a {@link Request.Execute}. The receiver owns the array. */
    record Result(byte[] response) implements Reply {}

    /**
     * The result of a successful admin request.
     *
     * @param index the log index of the snapshot or membership change, or 0 for a leadership transfer
     */
    record Done(long index) implements Reply {}

    /**
     * The node's state, serialized by {@link io.schism.statemachine.KeyValueStateMachine#save}. The receiver owns the
     * array.
     */
    @SuppressWarnings("ArrayRecordComponent") // only sent, never compared
    record StateDump(byte[] state) implements Reply {}

    /**
     * The node's latest configuration.
     *
     * @param oldMembers the outgoing members of a joint configuration, otherwise empty
     * @param index the log index of the configuration, or -1 for the initial one
     * @param applied an index that the node had applied before its configuration was read
     */
    record MemberList(List<String> members, List<String> oldMembers, long index, long applied) implements Reply {
        public MemberList {
            oldMembers = List.copyOf(oldMembers);
            members = List.copyOf(members);
        }

        /** Converts this to a Raft event, unless the node is new: it has no members and has applied nothing. */
        public Optional<Configured> configured(long time, String member) {
            return applied < 0 && members.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Configured(
                            time, member, RatisDecoder.index(applied), RatisDecoder.index(index), members, oldMembers));
        }
    }

    /** The node's status. */
    record Status(NodeReport report) implements Reply {}

    /** An error. The kind indicates whether the request may still take effect. */
    record Failure(Kind kind, String message) implements Reply {}
}
