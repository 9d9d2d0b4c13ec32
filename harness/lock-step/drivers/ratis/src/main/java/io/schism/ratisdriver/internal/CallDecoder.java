package io.schism.ratisdriver.internal;

import io.schism.checkers.raft.RaftMessage;
import io.schism.wire.spi.ratis.RatisDecoder;
import io.schism.wire.spi.ratis.ServerCall;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;

/** Decodes the messages of one call of {@link SteppedGrpc}, if the rules of Raft concern them. Not thread-safe. */
final class CallDecoder {
    private final Queue<RaftMessage> decoded = new ArrayDeque<>();
    private final Optional<ServerCall> call;

    CallDecoder(RatisDecoder decoder, MethodDescriptor<?, ?> method, String client, String server, long id) {
        call = decoder.call(
                "/" + method.getFullMethodName(), client, server, () -> id, (group, message) -> decoded.add(message));
    }

    Optional<RaftMessage> decode(Message body, boolean request) {
        try {
            if (call.isPresent() && request) {
                call.get().request(body.toByteString().asReadOnlyByteBuffer());
            } else if (call.isPresent()) {
                call.get().response(body.toByteString().asReadOnlyByteBuffer());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Optional.ofNullable(decoded.poll());
    }
}
