package io.schism.ratis.internal.node;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** The scratch directory and the scripted followers of one node's {@link StandaloneServer}. Thread-safe. */
final class Testbed {
    /** Whether the server replicates through {@link BlockingRpc}. */
    volatile boolean usesBlockingAppender;

    private final Path directory;
    private final Map<ByteString, ScriptedFollower> byId = new ConcurrentHashMap<>();

    Testbed(Path directory) {
        this.directory = directory;
    }

    Path directory() {
        return directory;
    }

    /** Creates a follower, which replaces any earlier one of that name. */
    ScriptedFollower createFollower(String name, int priority) {
        ScriptedFollower follower = new ScriptedFollower(new ScriptedPeer(name, priority));
        byId.put(follower.peer().getId().toByteString(), follower);
        return follower;
    }

    Optional<ScriptedFollower> receiverOf(RaftRpcRequestProto header) {
        return Optional.ofNullable(byId.get(header.getReplyId()));
    }

    void endCall(long id) {
        byId.values().forEach(follower -> follower.openCalls.remove(id));
    }
}
