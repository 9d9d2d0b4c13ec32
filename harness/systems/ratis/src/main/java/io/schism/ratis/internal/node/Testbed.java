package io.schism.ratis.internal.node;

import io.schism.ratis.internal.raft.RatisDecoder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ServerMethodDefinition;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;

/** The scratch directory and the scripted followers of one node's {@link StandaloneServer}. Thread-safe. */
final class Testbed {
    private final Path directory;
    private final long modelSeed;
    private final Map<ByteString, ScriptedFollower> byId = new ConcurrentHashMap<>();
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new ConcurrentHashMap<>();
    private volatile boolean usesBlockingAppender;

    /** An operation of a standalone runbook. */
    interface Check {
        void run(Testbed testbed) throws IOException;
    }

    Testbed(Path directory, long modelSeed) {
        this.directory = directory;
        this.modelSeed = modelSeed;
    }

    /** Returns the same check with servers that replicate through {@link BlockingRpc}. */
    static Check withBlockingAppender(Check check) {
        return testbed -> {
            testbed.usesBlockingAppender = true;
            try {
                check.run(testbed);
            } finally {
                testbed.usesBlockingAppender = false;
            }
        };
    }

    boolean usesBlockingAppender() {
        return usesBlockingAppender;
    }

    /** Derives a seed from {@link LibraryUsage#MODEL_SEED}. Each use of a model has its own {@code variant}. */
    long seed(int variant) {
        return (modelSeed << Byte.SIZE) + variant;
    }

    Path directory() {
        return directory;
    }

    void addService(ServerServiceDefinition service) {
        service.getMethods()
                .forEach(
                        method -> methods.put("/" + method.getMethodDescriptor().getFullMethodName(), method));
    }

    /** Starts a gRPC call of a peer to the server that was built last. */
    PeerCall<?, ?> call(String method) {
        return new PeerCall<>(Objects.requireNonNull(methods.get(RatisDecoder.SERVICE + method)));
    }

    /** Creates a follower, which replaces any earlier one of that name. */
    ScriptedFollower createFollower(String name, int priority) {
        ScriptedFollower follower = new ScriptedFollower(new ScriptedPeer(name, priority));
        byId.put(follower.peer().getId().toByteString(), follower);
        return follower;
    }

    /** Creates followers that have the priority of the server. */
    List<ScriptedFollower> createFollowers(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(number -> createFollower("follower" + number, 1))
                .toList();
    }

    Optional<ScriptedFollower> receiverOf(RaftRpcRequestProto header) {
        return Optional.ofNullable(byId.get(header.getReplyId()));
    }

    Optional<ScriptedFollower> follower(RaftPeerId id) {
        return Optional.ofNullable(byId.get(id.toByteString()));
    }

    void endCall(long id) {
        byId.values().forEach(follower -> follower.openCalls.remove(id));
    }
}
