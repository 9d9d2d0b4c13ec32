package io.schism.etcd.internal.raft;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * One connection to a v3 discovery service, at which one peer has already registered. The discovery token is the size
 * of the cluster. It serves only {@code Range} and {@code Put}, so that size must not exceed two. Not thread-safe.
 */
final class DiscoveryService implements UnixSockets.Receiver {
    /** The Unix socket that {@code --discovery-endpoints} names, relative to the members' working directory. */
    static final String SOCKET = "discovery:1";

    private static final String REGISTERED_PEER = "registered=unix://absent:1";
    private static final String REGISTRY = "/_etcd/registry/";
    private static final String SIZE_KEY = "/_config/size";

    private final List<KeyValue> members = new ArrayList<>();
    private final Map<Integer, Call> open = new HashMap<>();
    private final Queue<Call> complete = new ArrayDeque<>();
    private final Http2ConnectionHandler http = new Http2ConnectionHandlerBuilder()
            .server(true)
            .frameListener(new Frames())
            .build();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ChannelHandlerContext context;

    private record Call(int stream, String method, ByteBuf request) {}

    DiscoveryService() {
        channel.config().setAllocator(HttpCodecs.HEAP);
        context = channel.pipeline().addLast(http).context(http);
    }

    @Override
    public void received(UnixSockets.Connection connection, ByteBuffer bytes) throws IOException {
        channel.writeInbound(Unpooled.copiedBuffer(bytes));
        while (!complete.isEmpty()) {
            Call call = complete.remove();
            respond(call.stream(), execute(call));
        }
        byte[] output = HttpCodecs.output(channel);
        if (output.length > 0) {
            connection.write(output);
        }
    }

    private byte[] execute(Call call) throws IOException {
        ByteBuffer request =
                call.request().skipBytes(UnixGrpcClient.PREFIX_BYTES).nioBuffer();
        return switch (call.method()) {
            case "/etcdserverpb.KV/Range" ->
                range(RangeRequest.parseFrom(request).getKey().toStringUtf8()).toByteArray();
            case "/etcdserverpb.KV/Put" -> {
                PutRequest put = PutRequest.parseFrom(request);
                members.add(entry(put.getKey().toStringUtf8(), put.getValue().toStringUtf8()));
                yield PutResponse.newBuilder().setHeader(header()).build().toByteArray();
            }
            default -> throw new IOException("the scripted discovery service serves only Range and Put");
        };
    }

    private RangeResponse range(String key) {
        RangeResponse.Builder response = RangeResponse.newBuilder();
        if (key.endsWith(SIZE_KEY)) {
            response.addKvs(entry(key, key.replace(REGISTRY, "").replace(SIZE_KEY, "")));
        } else {
            if (members.isEmpty()) {
                members.add(entry(key + "/1", REGISTERED_PEER));
            }
            response.addAllKvs(members);
        }
        return response.setHeader(header()).build();
    }

    private KeyValue entry(String key, String value) {
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .setCreateRevision(members.size() + 1L)
                .build();
    }

    private ResponseHeader header() {
        return ResponseHeader.newBuilder().setRevision(members.size()).build();
    }

    private void respond(int stream, byte[] message) {
        Http2Headers headers = new DefaultHttp2Headers().status("200").add("content-type", "application/grpc");
        Http2Headers trailers = new DefaultHttp2Headers().add("grpc-status", "0");
        var unusedHeaders = http.encoder().writeHeaders(context, stream, headers, 0, false, context.newPromise());
        var unusedData = http.encoder()
                .writeData(context, stream, UnixGrpcClient.frame(message), 0, false, context.newPromise());
        var unusedTrailers = http.encoder().writeHeaders(context, stream, trailers, 0, true, context.newPromise());
    }

    private final class Frames extends Http2FrameAdapter {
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
            open.put(stream, new Call(stream, headers.path().toString(), HttpCodecs.HEAP.heapBuffer()));
        }

        @Override
        public int onDataRead(ChannelHandlerContext from, int stream, ByteBuf data, int padding, boolean last) {
            int consumed = data.readableBytes() + padding;
            Call call = open.get(stream);
            if (call != null) {
                call.request().writeBytes(data);
                if (last) {
                    open.remove(stream);
                    complete.add(call);
                }
            }
            return consumed;
        }
    }
}
