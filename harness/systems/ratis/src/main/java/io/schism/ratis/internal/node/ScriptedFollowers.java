package io.schism.ratis.internal.node;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** The {@linkplain ScriptedFollower scripted followers} in one node's process. Thread-safe. */
final class ScriptedFollowers {
    private final Map<ByteString, ScriptedFollower> byId = new ConcurrentHashMap<>();

    /** Creates a follower, which replaces any earlier one of that name. */
    ScriptedFollower create(String name, int priority) {
        ScriptedFollower follower = new ScriptedFollower(new ScriptedPeer(name, priority));
        byId.put(follower.peer().getId().toByteString(), follower);
        return follower;
    }

    Optional<ScriptedFollower> receiverOf(RaftRpcRequestProto header) {
        return Optional.ofNullable(byId.get(header.getReplyId()));
    }
}
