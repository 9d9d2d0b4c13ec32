package io.schism.etcd.internal.raft;

import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.util.ReferenceCountUtil;
import io.schism.api.spi.tap.FrameBuffer;
import io.schism.api.system.RaftProtocol;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes one connection of etcd's {@code rafthttp}. The two streams are responses, so their receiver is the client.
 * Pipeline messages and snapshots are requests. Other paths share the port and are skipped. etcd keeps idle connections
 * open, so any request can follow any other.
 */
final class RaftHttpConnection implements RaftProtocol.ConnectionDecoder {
    private static final UnpooledByteBufAllocator HEAP = new UnpooledByteBufAllocator(false, true);
    private static final int KEEP_ALIVE = 0;
    private static final int COMPACT_APPEND = 1;
    private static final int FULL_APPEND = 2;

    private final RaftPb raft;
    private final Node client;
    private final Node server;
    private final Consumer<RaftMessage> messages;
    private final Half request = new Half(new HttpRequestDecoder());
    private Half response = new Half(new HttpResponseDecoder());

    /** The append that implies the term and the previous index of a compact one. */
    private @Nullable RaftMessage lastAppend;

    private final List<LogEntry> compactEntries = new ArrayList<>();
    /** The entries that the current compact append still lacks, or -1 between appends. */
    private long missingEntries = -1;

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
            request.body = new FrameBuffer(bytes -> posted(bytes, prefixed(bytes)));
        } else if (path.startsWith("/raft/stream/message/")) {
            response.body = new FrameBuffer(this::streamed);
            messageStream = true;
        } else if (path.startsWith("/raft/stream/msgapp/")) {
            response.body = new FrameBuffer(bytes -> missingEntries < 0 ? append(bytes) : compactPart(bytes));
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

    private boolean streamed(ByteBuffer bytes) throws IOException {
        ByteBuffer frame = prefixed(bytes);
        if (frame != null) {
            raft.message(frame, client).ifPresent(this::emit);
        }
        return frame != null;
    }

    private void emit(RaftMessage message) {
        if (message.type() == MessageType.APPEND) {
            lastAppend = message;
        }
        messages.accept(message);
    }

    private boolean append(ByteBuffer bytes) throws IOException {
        int kind = bytes.get();
        return switch (kind) {
            case KEEP_ALIVE -> true;
            case FULL_APPEND -> streamed(bytes);
            case COMPACT_APPEND -> {
                if (bytes.remaining() < Long.BYTES) {
                    yield false;
                }
                missingEntries = bytes.getLong() & Long.MAX_VALUE;
                yield true;
            }
            default -> throw new IOException(server + " sent an append of the unknown kind " + kind);
        };
    }

    /** Decodes the next entry of a compact append, or the commit index that ends it. */
    private boolean compactPart(ByteBuffer bytes) throws IOException {
        RaftMessage last = lastAppend;
        if (last == null) {
            throw new IOException(server + " began a stream with a compact append");
        }
        ByteBuffer part = missingEntries > 0 ? prefixed(bytes) : FrameBuffer.take(bytes, Long.BYTES);
        if (part == null) {
            return false;
        }
        if (missingEntries-- > 0) {
            compactEntries.add(raft.entry(new ProtoFields(part)));
        } else {
            emit(last.at(last.term(), last.index() + last.entries().size())
                    .withEntries(compactEntries)
                    .withCommit(part.getLong()));
            compactEntries.clear();
        }
        return true;
    }

    /** Consumes a frame with a length prefix, or returns null if it is incomplete. */
    static @Nullable ByteBuffer prefixed(ByteBuffer bytes) throws IOException {
        return bytes.remaining() < Long.BYTES ? null : FrameBuffer.take(bytes, bytes.getLong());
    }
}
