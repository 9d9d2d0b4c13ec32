package io.schism.ratisdriver.internal;

import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.lockstep.EmbeddedNode;
import io.schism.wire.spi.ratis.RatisDecoder;
import io.schism.wire.spi.ratis.ServerCall;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.util.IOUtils;

/** Carries the calls of {@code LogAppenderDefault}, the log appender of every transport but gRPC, in lock-step. */
final class BlockingRpc {
    private final EmbeddedNode.Context context;
    private final RatisDecoder decoder;
    private final Duration timeout;

    BlockingRpc(EmbeddedNode.Context context, RatisDecoder decoder, Duration timeout) {
        this.context = context;
        this.decoder = decoder;
        this.timeout = timeout;
    }

    /** Sends an append or a snapshot chunk, and waits for the response. */
    Object call(RaftRpcRequestProto header, Message request) throws IOException {
        String to = decoder.name(header.getReplyId().toStringUtf8());
        List<RaftMessage> decoded = new ArrayList<>();
        var _ = decode(request, context.name(), to, decoded);
        Optional<RaftMessage> raft = Optional.of(decoded.get(0));
        return IOUtils.getFromFuture(
                context.call(to, SteppedGrpc.kindOf(request, raft), request, raft, timeout), () -> "the call to " + to);
    }

    /** Responds to a call. After an exception, the caller times out. */
    void serve(RaftServer server, String from, EmbeddedNode.Call call) throws IOException {
        Message request = (Message) call.request();
        Message response = request instanceof AppendEntriesRequestProto append
                ? server.appendEntries(append)
                : server.installSnapshot((InstallSnapshotRequestProto) request);
        List<RaftMessage> decoded = new ArrayList<>();
        decode(request, from, context.name(), decoded)
                .response(response.toByteString().asReadOnlyByteBuffer());
        RaftMessage raft = decoded.get(1);
        if (response instanceof AppendEntriesReplyProto reply
                && reply.getIsHearbeat()
                && !raft.rejected()
                && decoded.get(0).index() > 0) {
            // This appender takes the response to a heartbeat as the acknowledgement of the previous entry.
            raft = RaftMessage.of(MessageType.APPEND_RESPONSE, raft.from(), raft.to(), raft.term())
                    .at(0, decoded.get(0).index())
                    .withCommit(raft.commit());
        }
        call.respond(response, Optional.of(raft));
    }

    private ServerCall decode(Message request, String client, String server, List<RaftMessage> decoded)
            throws IOException {
        String method = request instanceof AppendEntriesRequestProto ? "appendEntries" : "installSnapshot";
        ServerCall call = decoder.call(
                        RatisDecoder.SERVICE + method,
                        client,
                        server,
                        () -> 0,
                        (group, message) -> decoded.add(message))
                .orElseThrow();
        call.request(request.toByteString().asReadOnlyByteBuffer());
        return call;
    }
}
