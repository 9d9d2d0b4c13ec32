package io.schism.kraft.internal.wire;

import io.schism.api.spi.tap.FrameBuffer;
import io.schism.api.spi.tap.WireProtocol;
import io.schism.kraft.internal.wire.QuorumCodec.Request;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Pairs the quorum's requests on a connection with their responses, and skips all other calls. Kafka responds in the
 * order of the requests, so no piece is separable.
 */
final class QuorumConnection implements WireProtocol.ConnectionDecoder {
    private static final String GROUP = "";

    private final QuorumCodec codec;
    private final String client;
    private final String server;
    private final WireProtocol.Sink sink;
    private final FrameBuffer requests = new FrameBuffer(this::request);
    private final FrameBuffer responses = new FrameBuffer(this::response);

    /** By correlation ID. A replica closes the connection when a request times out, so this stays small. */
    private final Map<Integer, Request> pending = new HashMap<>();

    QuorumConnection(QuorumCodec codec, String client, String server, WireProtocol.Sink sink) {
        this.codec = codec;
        this.client = client;
        this.server = server;
        this.sink = sink;
    }

    @Override
    public void fromClient(byte[] bytes) throws IOException {
        requests.add(ByteBuffer.wrap(bytes));
    }

    @Override
    public void fromServer(byte[] bytes) throws IOException {
        responses.add(ByteBuffer.wrap(bytes));
    }

    private boolean request(ByteBuffer bytes) throws IOException {
        ByteBuffer frame = frame(bytes);
        if (frame == null) {
            return false;
        }
        codec.request(frame).ifPresent(request -> {
            pending.put(request.header().correlationId(), request);
            sink.identify(GROUP, String.valueOf(request.sender()), client);
            sink.message(GROUP, QuorumMessages.request(request, client, server));
        });
        return true;
    }

    private boolean response(ByteBuffer bytes) throws IOException {
        ByteBuffer frame = frame(bytes);
        if (frame == null) {
            return false;
        }
        Request request = frame.remaining() < Integer.BYTES ? null : pending.remove(frame.getInt(0));
        if (request != null) {
            codec.response(frame, request)
                    .ifPresent(response ->
                            sink.message(GROUP, QuorumMessages.response(response, request, server, client)));
        }
        return true;
    }

    private static @Nullable ByteBuffer frame(ByteBuffer bytes) throws IOException {
        return bytes.remaining() < Integer.BYTES ? null : FrameBuffer.take(bytes, bytes.getInt());
    }
}
