package io.schism.wire.spi.etcd;

import io.schism.api.spi.tap.FrameBuffer;
import io.schism.api.spi.tap.WireProtocol;
import io.schism.checkers.raft.RaftMessage;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import shaded.schism.io.netty.buffer.Unpooled;
import shaded.schism.io.netty.buffer.UnpooledByteBufAllocator;
import shaded.schism.io.netty.channel.ChannelHandler;
import shaded.schism.io.netty.channel.embedded.EmbeddedChannel;
import shaded.schism.io.netty.handler.codec.http.HttpContent;
import shaded.schism.io.netty.handler.codec.http.HttpObject;
import shaded.schism.io.netty.handler.codec.http.HttpRequest;
import shaded.schism.io.netty.handler.codec.http.HttpRequestDecoder;
import shaded.schism.io.netty.handler.codec.http.HttpResponse;
import shaded.schism.io.netty.handler.codec.http.HttpResponseDecoder;
import shaded.schism.io.netty.handler.codec.http.HttpResponseStatus;
import shaded.schism.io.netty.handler.codec.http.HttpUtil;
import shaded.schism.io.netty.util.ReferenceCountUtil;

/**
 * Decodes one connection of etcd's {@code rafthttp}. The two streams are responses, so their receiver is the client.
 * Pipeline messages and snapshots are requests. Other paths share the port and are skipped. etcd keeps idle connections
 * open, so any request can follow any other.
 */
final class RaftHttpConnection implements WireProtocol.ConnectionDecoder {
    private static final UnpooledByteBufAllocator HEAP = new UnpooledByteBufAllocator(false, true);

    private final RaftPb raft;
    private final Node client;
    private final Node server;
    private final Consumer<RaftMessage> messages;
    private final Half request = new Half(new HttpRequestDecoder());
    private Half response = new Half(new HttpResponseDecoder());

    /** Whether the response is the stream of messages that each stand alone, unlike compact appends. */
    private boolean messageStream;

    private boolean separable;

    private static final class Half {
        final EmbeddedChannel http;

        @Nullable FrameBuffer body;

        /** Whether the rest of the current request or response holds no message. */
        boolean skipped;

        Half(ChannelHandler codec) {
            http = new EmbeddedChannel(codec);
            // Heap buffers need no release when a connection breaks in the middle of a frame.
            http.config().setAllocator(HEAP);
        }

        boolean betweenMessages() {
            return body != null && body.isEmpty();
        }
    }

    RaftHttpConnection(RaftPb raft, Node client, Node server, Consumer<RaftMessage> messages) {
        this.raft = raft;
        this.client = client;
        this.server = server;
        this.messages = messages;
    }

    @Override
    public void fromClient(byte[] bytes) throws IOException {
        decode(request, bytes);
    }

    @Override
    public void fromServer(byte[] bytes) throws IOException {
        decode(response, bytes);
    }

    @Override
    public boolean lastPieceIsSeparable() {
        return separable;
    }

    private void decode(Half half, byte[] bytes) throws IOException {
        separable = false;
        // The end of a request must still be found, because the next one follows it.
        if (half.skipped && half.equals(response)) {
            return;
        }
        boolean startsMessage = half.betweenMessages();
        long chunkBytes = 0;
        half.http.writeInbound(Unpooled.wrappedBuffer(bytes));
        for (HttpObject part = half.http.readInbound(); part != null; part = half.http.readInbound()) {
            try {
                if (part.decoderResult().isFailure()) {
                    throw new IOException("the traffic between " + client + " and " + server + " is not plain HTTP");
                } else if (part instanceof HttpRequest head) {
                    route(head);
                } else if (part instanceof HttpResponse head) {
                    half.skipped = !head.status().equals(HttpResponseStatus.OK);
                } else if (part instanceof HttpContent content && half.body != null && !half.skipped) {
                    chunkBytes += chunkLength(content.content().readableBytes());
                    half.body.add(content.content().nioBuffer());
                }
            } catch (NumberFormatException e) {
                throw new IOException("a header from " + client + " is not a number", e);
            } finally {
                ReferenceCountUtil.release(part);
            }
        }
        boolean wholeChunks = chunkBytes > 0
                && chunkBytes == bytes.length
                && HexFormat.isHexDigit(bytes[0])
                && bytes[bytes.length - 1] == '\n';
        separable = messageStream && wholeChunks && startsMessage && half.betweenMessages();
    }

    /** Returns the length of an HTTP chunk: its size in hexadecimal and its data, each followed by CRLF. */
    private static int chunkLength(int dataBytes) {
        return Integer.toHexString(dataBytes).length() + dataBytes + 4;
    }

    private void route(HttpRequest head) throws IOException {
        String path = head.uri();
        String from = head.headers().get("X-Server-From");
        String to = head.headers().get("X-Raft-To");
        if (from != null) {
            raft.identify(client, Long.parseUnsignedLong(from, 16));
        }
        if (to != null) {
            raft.nameAt(server, Long.parseUnsignedLong(to, 16));
        }
        // A client sends a request only after the previous response has ended.
        response = new Half(new HttpResponseDecoder());
        request.body = null;
        messageStream = false;
        if (path.equals("/raft")) {
            long length = HttpUtil.getContentLength(head);
            request.body = new FrameBuffer(bytes -> posted(bytes, FrameBuffer.take(bytes, length)));
        } else if (path.equals("/raft/snapshot")) {
            request.body = new FrameBuffer(bytes -> posted(bytes, MessageStream.prefixed(bytes)));
        } else if (path.startsWith("/raft/stream/message/")) {
            response.body = MessageStream.decoder(this::streamed);
            messageStream = true;
        } else if (path.startsWith("/raft/stream/msgapp/")) {
            response.body = new AppendStream().decoder(this::streamed);
        } else if (path.startsWith("/raft/") && !path.startsWith("/raft/probing")) {
            throw new IOException(client + " opened an unknown kind of Raft stream");
        }
        request.skipped = request.body == null;
        response.skipped = response.body == null;
    }

    /** Decodes the message of a request, and skips the database that follows a snapshot message. */
    private boolean posted(ByteBuffer rest, @Nullable ByteBuffer frame) throws IOException {
        if (frame == null) {
            return false;
        }
        raft.message(frame, server).ifPresent(messages);
        rest.position(rest.limit());
        request.skipped = true;
        return true;
    }

    private void streamed(ByteBuffer message) throws IOException {
        raft.message(message, client).ifPresent(messages);
    }
}
