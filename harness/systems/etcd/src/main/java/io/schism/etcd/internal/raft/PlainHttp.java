package io.schism.etcd.internal.raft;

import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.schism.etcd.internal.raft.UnixSockets.Connection;
import io.schism.etcd.internal.raft.UnixSockets.Receiver;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One HTTP exchange per connection. Schism speaks HTTP/1.0, so a response has no chunks. */
final class PlainHttp {
    static final UnpooledByteBufAllocator HEAP = new UnpooledByteBufAllocator(false, true);
    private static final int MAX_REQUEST_BYTES = 64 << 20;
    private static final String END_OF_HEAD = "\r\n\r\n";

    private static final Pattern HEAD_WITH_LENGTH =
            Pattern.compile("(?:.+\r\n)+?Content-Length: (\\d{1,9})\r\n(?:.+\r\n)*\r\n");

    private PlainHttp() {}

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

    static byte[] request(String method, String path, Map<String, String> headers, byte[] body) {
        byte[] head = head(method + " " + path + " HTTP/1.0\r\nContent-Length: " + body.length, headers);
        return ByteBuffer.allocate(head.length + body.length)
                .put(head)
                .put(body)
                .array();
    }

    /** Returns the start of a response, such as {@code 200 OK}. */
    static byte[] responseHead(String status, Map<String, String> headers) {
        return head("HTTP/1.0 " + status, headers);
    }

    private static byte[] head(String start, Map<String, String> headers) {
        StringBuilder head = new StringBuilder(start);
        headers.forEach(
                (name, value) -> head.append("\r\n").append(name).append(": ").append(value));
        return head.append(END_OF_HEAD).toString().getBytes(StandardCharsets.US_ASCII);
    }

    static Receiver requestReceiver(Server server) {
        EmbeddedChannel decoder =
                new EmbeddedChannel(new HttpRequestDecoder(), new HttpObjectAggregator(MAX_REQUEST_BYTES));
        decoder.config().setAllocator(HEAP);
        return (connection, bytes) -> {
            decoder.writeInbound(Unpooled.copiedBuffer(bytes));
            FullHttpRequest request = decoder.readInbound();
            if (request != null) {
                try {
                    server.serve(connection, request);
                } finally {
                    request.release();
                }
            }
        };
    }

    static Receiver responseReceiver(Client client) {
        return rawResponseReceiver(response -> {
            String text = StandardCharsets.UTF_8.decode(response).toString();
            int end = text.indexOf(END_OF_HEAD);
            client.completed(
                    end > 0 && text.startsWith("HTTP/1.0 200"),
                    end > 0 ? text.substring(end + END_OF_HEAD.length()) : "connection closed");
        });
    }

    /** Passes on a response with its head, in one piece. */
    static Receiver rawResponseReceiver(Stream whole) {
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        return new Receiver() {
            @Override
            public void received(Connection connection, ByteBuffer bytes) throws IOException {
                response.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
                // The peer port of etcd 3.4 closes a connection only after a timeout.
                Matcher head = HEAD_WITH_LENGTH.matcher(response.toString(StandardCharsets.ISO_8859_1));
                if (head.lookingAt() && response.size() >= head.end() + Long.parseLong(head.group(1))) {
                    connection.close();
                    ended();
                }
            }

            @Override
            public void ended() throws IOException {
                whole.add(ByteBuffer.wrap(response.toByteArray()));
            }
        };
    }

    /** Passes on the body of a successful response as it arrives. */
    static Receiver streamReceiver(Stream body) {
        StringBuilder head = new StringBuilder();
        return (connection, bytes) -> {
            while (bytes.hasRemaining() && head.lastIndexOf(END_OF_HEAD) < 0) {
                head.append((char) bytes.get());
            }
            if (bytes.hasRemaining() && head.indexOf("HTTP/1.0 200") == 0) {
                body.add(bytes);
            }
        };
    }
}
