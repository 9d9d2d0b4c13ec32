package io.schism.etcddriver.internal;

import io.schism.base.spi.text.InputLimit;
import io.schism.etcddriver.internal.UnixSockets.Connection;
import io.schism.etcddriver.internal.UnixSockets.Receiver;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import shaded.schism.io.netty.buffer.ByteBuf;
import shaded.schism.io.netty.buffer.ByteBufUtil;
import shaded.schism.io.netty.buffer.Unpooled;
import shaded.schism.io.netty.buffer.UnpooledByteBufAllocator;
import shaded.schism.io.netty.channel.ChannelHandler;
import shaded.schism.io.netty.channel.embedded.EmbeddedChannel;
import shaded.schism.io.netty.handler.codec.PrematureChannelClosureException;
import shaded.schism.io.netty.handler.codec.http.DefaultFullHttpRequest;
import shaded.schism.io.netty.handler.codec.http.DefaultHttpResponse;
import shaded.schism.io.netty.handler.codec.http.FullHttpRequest;
import shaded.schism.io.netty.handler.codec.http.FullHttpResponse;
import shaded.schism.io.netty.handler.codec.http.HttpContent;
import shaded.schism.io.netty.handler.codec.http.HttpMethod;
import shaded.schism.io.netty.handler.codec.http.HttpObject;
import shaded.schism.io.netty.handler.codec.http.HttpObjectAggregator;
import shaded.schism.io.netty.handler.codec.http.HttpRequestDecoder;
import shaded.schism.io.netty.handler.codec.http.HttpRequestEncoder;
import shaded.schism.io.netty.handler.codec.http.HttpResponse;
import shaded.schism.io.netty.handler.codec.http.HttpResponseDecoder;
import shaded.schism.io.netty.handler.codec.http.HttpResponseEncoder;
import shaded.schism.io.netty.handler.codec.http.HttpResponseStatus;
import shaded.schism.io.netty.handler.codec.http.HttpUtil;
import shaded.schism.io.netty.handler.codec.http.HttpVersion;
import shaded.schism.io.netty.util.ReferenceCountUtil;

/**
 * Runs Netty's HTTP codecs on {@link UnixSockets}, in the calling thread. Schism speaks HTTP/1.0, so a connection
 * carries one exchange, and a streamed body needs no chunks.
 */
final class HttpCodecs {
    static final UnpooledByteBufAllocator HEAP = new UnpooledByteBufAllocator(false, true);

    private HttpCodecs() {}

    /** Handles a complete request. */
    interface Server {
        void serve(Connection connection, FullHttpRequest request) throws IOException;
    }

    /** Handles a complete response. */
    interface Client {
        void completed(boolean ok, String body) throws IOException;
    }

    /** Takes the next piece of a response's body. */
    interface Stream {
        void add(ByteBuffer piece) throws IOException;
    }

    /** Takes a decoded message or a part of one, which is released afterwards. */
    private interface Sink<T> {
        void accept(T decoded) throws IOException;
    }

    static byte[] request(HttpMethod method, String path, Map<String, String> headers, byte[] body) {
        FullHttpRequest request =
                new DefaultFullHttpRequest(HttpVersion.HTTP_1_0, method, path, Unpooled.wrappedBuffer(body));
        HttpUtil.setContentLength(request, body.length);
        headers.forEach(request.headers()::set);
        return encode(new HttpRequestEncoder(), request);
    }

    /** Returns the start of a response whose body ends with the connection. */
    static byte[] responseHead(HttpResponseStatus status, Map<String, String> headers) {
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_0, status);
        headers.forEach(response.headers()::set);
        return encode(new HttpResponseEncoder(), response);
    }

    static Receiver requestReceiver(Server server) {
        EmbeddedChannel decoder =
                channel(new HttpRequestDecoder(), new HttpObjectAggregator(InputLimit.FRAME_SIZE.value()));
        return (connection, bytes) ->
                decode(decoder, bytes, request -> server.serve(connection, (FullHttpRequest) request));
    }

    static Receiver responseReceiver(Client client) {
        return wholeResponseReceiver(response -> client.completed(
                response.filter(HttpCodecs::isOk).isPresent(),
                response.map(whole -> whole.content().toString(StandardCharsets.UTF_8))
                        .orElse("connection closed")));
    }

    /** Passes on a response with its head, in one piece. The piece is empty if the connection ends early. */
    static Receiver rawResponseReceiver(Stream whole) {
        return wholeResponseReceiver(response -> whole.add(ByteBuffer.wrap(
                response.isPresent()
                        ? encode(new HttpResponseEncoder(), response.get().retain())
                        : new byte[0])));
    }

    /** Calls the sink once: with the response, or with nothing if that is malformed or incomplete. */
    private static Receiver wholeResponseReceiver(Sink<Optional<FullHttpResponse>> sink) {
        EmbeddedChannel decoder =
                channel(new HttpResponseDecoder(), new HttpObjectAggregator(InputLimit.FRAME_SIZE.value()));
        return new Receiver() {
            @Override
            public void received(Connection connection, ByteBuffer bytes) throws IOException {
                if (decoder.writeInbound(Unpooled.copiedBuffer(bytes))) {
                    // The peer port of etcd 3.4 closes a connection only after a timeout.
                    connection.close();
                    ended();
                }
            }

            @Override
            public void ended() throws IOException {
                try {
                    decoder.finish();
                } catch (PrematureChannelClosureException truncated) {
                    sink.accept(Optional.empty());
                    return;
                }
                FullHttpResponse response = decoder.readInbound();
                try {
                    sink.accept(Optional.ofNullable(response)
                            .filter(whole -> whole.decoderResult().isSuccess()));
                } finally {
                    ReferenceCountUtil.release(response);
                }
            }
        };
    }

    /** Passes on the body of a successful response as it arrives. */
    static Receiver streamReceiver(Stream body) {
        EmbeddedChannel decoder = channel(new HttpResponseDecoder());
        return new Receiver() {
            private boolean ok;

            @Override
            public void received(Connection connection, ByteBuffer bytes) throws IOException {
                decode(decoder, bytes, part -> {
                    if (part instanceof HttpResponse head) {
                        ok = isOk(head);
                    } else if (ok && part instanceof HttpContent piece) {
                        body.add(piece.content().nioBuffer());
                    }
                });
            }
        };
    }

    private static boolean isOk(HttpResponse response) {
        return response.status().equals(HttpResponseStatus.OK);
    }

    private static EmbeddedChannel channel(ChannelHandler... codecs) {
        EmbeddedChannel channel = new EmbeddedChannel(codecs);
        channel.config().setAllocator(HEAP);
        return channel;
    }

    private static void decode(EmbeddedChannel decoder, ByteBuffer bytes, Sink<HttpObject> sink) throws IOException {
        decoder.writeInbound(Unpooled.copiedBuffer(bytes));
        for (HttpObject part = decoder.readInbound(); part != null; part = decoder.readInbound()) {
            try {
                sink.accept(part);
            } finally {
                ReferenceCountUtil.release(part);
            }
        }
    }

    private static byte[] encode(ChannelHandler encoder, HttpObject message) {
        EmbeddedChannel channel = channel(encoder);
        channel.writeOutbound(message);
        return output(channel);
    }

    /** Takes the bytes that a channel has to send. */
    static byte[] output(EmbeddedChannel channel) {
        channel.flush();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (ByteBuf piece = channel.readOutbound(); piece != null; piece = channel.readOutbound()) {
            bytes.writeBytes(ByteBufUtil.getBytes(piece));
            piece.release();
        }
        return bytes.toByteArray();
    }
}
