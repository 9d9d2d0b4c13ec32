package io.schism.wire.spi.ratis;

import io.schism.api.spi.tap.FrameBuffer;
import io.schism.api.spi.tap.WireProtocol;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import shaded.schism.io.netty.buffer.ByteBuf;
import shaded.schism.io.netty.buffer.Unpooled;
import shaded.schism.io.netty.buffer.UnpooledByteBufAllocator;
import shaded.schism.io.netty.channel.ChannelHandlerContext;
import shaded.schism.io.netty.channel.embedded.EmbeddedChannel;
import shaded.schism.io.netty.handler.codec.ByteToMessageDecoder;
import shaded.schism.io.netty.handler.codec.DecoderException;
import shaded.schism.io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import shaded.schism.io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import shaded.schism.io.netty.handler.codec.http2.Http2CodecUtil;
import shaded.schism.io.netty.handler.codec.http2.Http2Exception;
import shaded.schism.io.netty.handler.codec.http2.Http2FrameAdapter;
import shaded.schism.io.netty.handler.codec.http2.Http2FrameListener;
import shaded.schism.io.netty.handler.codec.http2.Http2Headers;

/** Splits a cleartext HTTP/2 connection into the messages of its gRPC calls, without taking part in it. */
final class GrpcConnection implements WireProtocol.ConnectionDecoder {
    private static final UnpooledByteBufAllocator HEAP = new UnpooledByteBufAllocator(false, true);
    private static final int MAX_HEADER_BYTES = 1 << 20;

    private final Function<String, Optional<ServerCall>> callAtPath;
    private final Map<Integer, Bodies> streams = new HashMap<>();
    private final EmbeddedChannel requests = channel(true);
    private final EmbeddedChannel responses = channel(false);

    private record Bodies(FrameBuffer request, FrameBuffer response) {}

    private interface MessageHandler {
        void accept(ByteBuffer message) throws IOException;
    }

    GrpcConnection(Function<String, Optional<ServerCall>> callAtPath) {
        this.callAtPath = callAtPath;
    }

    private EmbeddedChannel channel(boolean client) {
        EmbeddedChannel channel = new EmbeddedChannel(new Frames(client, new Listener(client)));
        // Heap buffers need no release when a connection breaks in the middle of a frame.
        channel.config().setAllocator(HEAP);
        return channel;
    }

    @Override
    public void fromClient(byte[] bytes) throws IOException {
        decode(requests, bytes);
    }

    @Override
    public void fromServer(byte[] bytes) throws IOException {
        decode(responses, bytes);
    }

    private static void decode(EmbeddedChannel channel, byte[] bytes) throws IOException {
        try {
            channel.writeInbound(Unpooled.wrappedBuffer(bytes));
        } catch (DecoderException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static FrameBuffer body(MessageHandler handler) {
        return new FrameBuffer(bytes -> {
            if (bytes.get() != 0) {
                throw new IOException("compressed gRPC messages are not supported");
            }
            ByteBuffer message = bytes.remaining() < Integer.BYTES ? null : FrameBuffer.take(bytes, bytes.getInt());
            if (message != null) {
                handler.accept(message);
            }
            return message != null;
        });
    }

    private static final class Frames extends ByteToMessageDecoder {
        private final DefaultHttp2FrameReader reader =
                new DefaultHttp2FrameReader(new DefaultHttp2HeadersDecoder(false, MAX_HEADER_BYTES));
        private final ByteBuf preface;
        private final Http2FrameListener listener;

        Frames(boolean client, Http2FrameListener listener) {
            this.preface = client ? Http2CodecUtil.connectionPrefaceBuf() : Unpooled.EMPTY_BUFFER;
            this.listener = listener;
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws Http2Exception {
            while (preface.isReadable() && in.isReadable()) {
                if (preface.readByte() != in.readByte()) {
                    throw new DecoderException("the traffic is not cleartext HTTP/2");
                }
            }
            reader.readFrame(context, in, listener);
        }
    }

    private final class Listener extends Http2FrameAdapter {
        private final boolean client;

        Listener(boolean client) {
            this.client = client;
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext context, int stream, Http2Headers headers, int padding, boolean end) {
            if (client) {
                callAtPath
                        .apply(String.valueOf(headers.path()))
                        .ifPresent(call -> streams.put(stream, new Bodies(body(call::request), body(call::response))));
            } else if (end) {
                streams.remove(stream);
            }
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext context,
                int stream,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean end) {
            onHeadersRead(context, stream, headers, padding, end);
        }

        @Override
        public int onDataRead(ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean end) {
            Bodies bodies = streams.get(stream);
            try {
                if (bodies != null) {
                    (client ? bodies.request() : bodies.response()).add(data.nioBuffer());
                }
            } catch (IOException e) {
                throw new DecoderException(e.getMessage(), e);
            }
            return data.readableBytes() + padding;
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext context, int stream, long error) {
            streams.remove(stream);
        }
    }
}
