package io.schism.etcd.internal.access;

import java.util.Set;
import java.util.function.Consumer;
import shaded.schism.io.netty.buffer.ByteBuf;
import shaded.schism.io.netty.buffer.Unpooled;
import shaded.schism.io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import shaded.schism.io.netty.handler.codec.http2.Http2Exception;
import shaded.schism.io.netty.handler.codec.http2.Http2Flags;
import shaded.schism.io.netty.handler.codec.http2.Http2FrameTypes;
import shaded.schism.io.netty.handler.codec.http2.Http2Headers;

/**
 * Finds the calls that a member refuses in its side of one HTTP/2 connection, because applications tend to retry them
 * in silence. Stops at anything that it cannot decode, such as HTTP/1.1. Not thread-safe.
 */
final class Refusals {
    private static final int FRAME_HEADER_BYTES = 9;
    private static final int MAX_FRAME_BYTES = 1 << 20;

    /** gRPC's codes for an invalid argument, as which etcd reports a failed login, no permission, and no user. */
    private static final Set<String> CODES = Set.of("3", "7", "16");

    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
    private final ByteBuf unread = Unpooled.buffer();
    private final Consumer<String> messages;
    private boolean stopped;

    /** Passes on the member's message for each refused call. */
    Refusals(Consumer<String> messages) {
        this.messages = messages;
    }

    void read(byte[] buffer, int length) {
        if (stopped) {
            return;
        }
        unread.discardSomeReadBytes().writeBytes(buffer, 0, length);
        while (!stopped && unread.readableBytes() >= FRAME_HEADER_BYTES) {
            int size = unread.getUnsignedMedium(unread.readerIndex());
            stopped = size > MAX_FRAME_BYTES;
            if (unread.readableBytes() < FRAME_HEADER_BYTES + size) {
                return;
            }
            byte type = unread.skipBytes(3).readByte();
            Http2Flags flags = new Http2Flags(unread.readUnsignedByte());
            int stream = unread.readInt();
            ByteBuf payload = unread.readSlice(size);
            if (type == Http2FrameTypes.HEADERS) {
                stopped = !flags.endOfHeaders()
                        || flags.paddingPresent()
                        || flags.priorityPresent()
                        || !decode(stream, payload);
            }
        }
    }

    private boolean decode(int stream, ByteBuf block) {
        try {
            Http2Headers headers = decoder.decodeHeaders(stream, block);
            if (CODES.contains(String.valueOf(headers.get("grpc-status")))) {
                messages.accept(String.valueOf(headers.get("grpc-message", "no reason")));
            }
            return true;
        } catch (Http2Exception e) {
            return false;
        }
    }
}
