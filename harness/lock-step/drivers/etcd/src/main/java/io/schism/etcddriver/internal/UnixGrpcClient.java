package io.schism.etcddriver.internal;

import io.schism.base.spi.text.InputLimit;
import io.schism.etcddriver.internal.SteppedEtcdStore.Receiver;
import io.schism.etcddriver.internal.SteppedEtcdStore.Sender;
import io.schism.etcddriver.internal.UnixSockets.Connection;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import shaded.schism.io.grpc.Status;
import shaded.schism.io.netty.buffer.ByteBuf;
import shaded.schism.io.netty.buffer.Unpooled;
import shaded.schism.io.netty.channel.ChannelHandlerContext;
import shaded.schism.io.netty.channel.embedded.EmbeddedChannel;
import shaded.schism.io.netty.handler.codec.http2.DefaultHttp2Headers;
import shaded.schism.io.netty.handler.codec.http2.Http2ConnectionHandler;
import shaded.schism.io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import shaded.schism.io.netty.handler.codec.http2.Http2Error;
import shaded.schism.io.netty.handler.codec.http2.Http2FrameAdapter;
import shaded.schism.io.netty.handler.codec.http2.Http2Headers;

/**
 * A gRPC connection to one member, without the threads and timers of grpc-java. Netty speaks HTTP/2. Not thread-safe.
 */
final class UnixGrpcClient implements UnixSockets.Receiver {
    /** A message starts with a flag for compression, and its length. */
    private static final int PREFIX_BYTES = 5;

    private final Map<Integer, Call> calls = new TreeMap<>();
    private final Http2ConnectionHandler http = new Http2ConnectionHandlerBuilder()
            .server(false)
            .frameListener(new Frames())
            .build();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ChannelHandlerContext context;
    private final Optional<Connection> socket;

    /** Runs after Netty has returned, which would otherwise swallow exceptions. */
    private final Queue<Delivery> deliveries = new ArrayDeque<>();

    private record Call(Receiver receiver, ByteBuf unread) {}

    private interface Delivery {
        void run() throws IOException;
    }

    UnixGrpcClient(UnixSockets sockets, Node node, Path path) throws IOException {
        channel.config().setAllocator(HttpCodecs.HEAP);
        context = channel.pipeline().addLast(http).context(http);
        socket = sockets.connect(node, path, HttpCodecs.output(channel), this);
    }

    boolean isOpen() {
        return socket.filter(Connection::isOpen).isPresent();
    }

    /** Starts a call, which is sent with its first message, and with the token unless that is empty. */
    Sender call(String method, String token, Receiver receiver) {
        int stream = http.connection().local().incrementAndGetNextStreamId();
        calls.put(stream, new Call(receiver, HttpCodecs.HEAP.heapBuffer()));
        Http2Headers headers = new DefaultHttp2Headers()
                .method("POST")
                .scheme("http")
                .authority("localhost")
                .path("/" + method)
                .add("content-type", "application/grpc")
                .add("te", "trailers");
        if (!token.isEmpty()) {
            headers.add("token", token);
        }
        var unusedHeaders = http.encoder().writeHeaders(context, stream, headers, 0, false, context.newPromise());
        return new Sender() {
            @Override
            public void send(byte[] message, boolean last) throws IOException {
                var _ = http.encoder().writeData(context, stream, frame(message), 0, last, context.newPromise());
                flush();
            }

            @Override
            public void cancel() throws IOException {
                if (calls.remove(stream) != null) {
                    var _ = http.resetStream(context, stream, Http2Error.CANCEL.code(), context.newPromise());
                    flush();
                }
            }
        };
    }

    /** Frames a serialized message with gRPC's compression flag and length prefix. */
    private static ByteBuf frame(byte[] message) {
        return Unpooled.wrappedBuffer(
                ByteBuffer.allocate(PREFIX_BYTES).putInt(1, message.length).array(), message);
    }

    private void flush() throws IOException {
        byte[] bytes = HttpCodecs.output(channel);
        if (!isOpen()) {
            ended();
        } else if (bytes.length > 0) {
            socket.orElseThrow().write(bytes);
        }
    }

    @Override
    public void received(Connection connection, ByteBuffer bytes) throws IOException {
        channel.writeInbound(Unpooled.copiedBuffer(bytes));
        if (!channel.isOpen()) {
            throw new IOException("the gRPC connection to a member ended with an HTTP/2 error");
        }
        deliver();
        flush();
    }

    @Override
    public void ended() throws IOException {
        List.copyOf(calls.keySet())
                .forEach(stream -> end(stream, Status.UNAVAILABLE.withDescription("connection closed")));
        deliver();
    }

    private void deliver() throws IOException {
        while (!deliveries.isEmpty()) {
            deliveries.remove().run();
        }
    }

    private void end(int stream, Status status) {
        Call call = calls.remove(stream);
        if (call != null) {
            deliveries.add(() -> call.receiver().ended(status));
        }
    }

    private final class Frames extends Http2FrameAdapter {
        @Override
        public int onDataRead(ChannelHandlerContext from, int stream, ByteBuf data, int padding, boolean last) {
            int consumed = data.readableBytes() + padding;
            Call call = calls.get(stream);
            if (call != null) {
                ByteBuf unread = call.unread().writeBytes(data);
                if (unread.readableBytes() >= PREFIX_BYTES
                        && unread.getUnsignedInt(1) > InputLimit.FRAME_SIZE.value()) {
                    end(
                            stream,
                            Status.RESOURCE_EXHAUSTED.withDescription(InputLimit.FRAME_SIZE.exceededBy("a response")));
                    return consumed;
                }
                while (unread.readableBytes() >= PREFIX_BYTES
                        && unread.readableBytes() - PREFIX_BYTES >= unread.getUnsignedInt(1)) {
                    byte[] message = new byte[unread.skipBytes(1).readInt()];
                    unread.readBytes(message).discardReadBytes();
                    deliveries.add(() -> call.receiver().received(message));
                }
            }
            return consumed;
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext from,
                int stream,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean last) {
            if (last) {
                String text = headers.get("grpc-message", "").toString().replace("+", "%2B");
                end(
                        stream,
                        Status.fromCodeValue(headers.getInt("grpc-status", Status.Code.UNKNOWN.value()))
                                .withDescription(URLDecoder.decode(text, StandardCharsets.UTF_8)));
            }
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext from, int stream, long code) {
            end(stream, Status.UNAVAILABLE.withDescription("stream reset"));
        }
    }
}
