package io.schism.etcd.internal.raft;

import com.google.protobuf.CodedOutputStream;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.schism.etcd.internal.raft.UnixSockets.Connection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** A peer URL without a node, at which a runbook sees whether a member sends messages there. Not thread-safe. */
final class Bystander {
    private static final String SOCKET = "bystander:1";

    private static final int MSG_HEARTBEAT = 8;

    /** Precedes the first election. */
    private static final int STALE_TERM = 1;

    private final Set<String> addressees = new TreeSet<>();
    private boolean listening;

    /** Returns a serialized heartbeat between the IDs in the headers. It gets a response, and changes nothing. */
    static byte[] staleHeartbeat(Map<String, String> headers) {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        CodedOutputStream fields = CodedOutputStream.newInstance(message);
        try {
            fields.writeUInt64(RaftPb.TYPE, MSG_HEARTBEAT);
            fields.writeUInt64(RaftPb.TO, Long.parseUnsignedLong(headers.getOrDefault("X-Raft-To", "0"), 16));
            fields.writeUInt64(RaftPb.FROM, Long.parseUnsignedLong(headers.getOrDefault("X-Server-From", "0"), 16));
            fields.writeUInt64(RaftPb.TERM, STALE_TERM);
            fields.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return message.toByteArray();
    }

    /** Opens the socket before the first request that gives a member its URL. */
    void listenIfNamedIn(EtcdRunbooks.Check check, UnixSockets sockets, Path directory) throws IOException {
        String url = "unix://" + SOCKET;
        if (!listening && (check.body().contains(url) || check.headers().containsValue(url))) {
            sockets.listen(directory.resolve(SOCKET), () -> HttpCodecs.requestReceiver(this::serve));
            listening = true;
        }
    }

    /** Accepts single messages, and nothing else. */
    private void serve(Connection connection, FullHttpRequest request) throws IOException {
        HttpResponseStatus status = HttpResponseStatus.NOT_FOUND;
        if (request.uri().equals("/raft")) {
            addressees.add(
                    Long.toUnsignedString(new ProtoFields(request.content().nioBuffer()).number(RaftPb.TO)));
            status = HttpResponseStatus.NO_CONTENT;
        }
        connection.write(HttpCodecs.responseHead(status, Map.of()));
        connection.close();
    }

    /** Returns the member IDs for which messages have arrived, separated by spaces. */
    String addressees() {
        return String.join(" ", addressees);
    }
}
