package io.schism.etcddriver.internal;

import io.schism.etcddriver.internal.UnixSockets.Connection;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStep.Message;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import shaded.schism.io.netty.buffer.ByteBufUtil;
import shaded.schism.io.netty.handler.codec.http.FullHttpRequest;

/**
 * Carries the HTTP requests that the driver cannot serve, and their responses, as lock-step messages. Not thread-safe.
 */
final class PeerRelay {
    private static final String RESPONSE = "-response";

    /** The kinds of the requests that only a real peer can respond to, by their paths without IDs. */
    private static final Map<String, String> RELAYED = Map.of(
            "/leases", "keep-alive",
            "/leases/internal", "time-to-live",
            "/members/promote", "promote",
            "/members/hashkv", "hash");

    private final LockStep.Host host;
    private final UnixSockets sockets;

    /** The payload of a request or its response. */
    private record Forwarded(Connection caller, ByteBuffer bytes) {}

    PeerRelay(LockStep.Host host, UnixSockets sockets) {
        this.host = host;
        this.sockets = sockets;
    }

    static boolean carries(Message message) {
        return message.payload() instanceof Forwarded;
    }

    /** Turns a request of the reacting member into a message, or returns false if it needs no real peer. */
    boolean forward(Node peer, Connection caller, FullHttpRequest request) {
        String path = request.uri();
        String kind = RELAYED.get(path.replaceFirst("/\\d+$", ""));
        if (kind == null) {
            return false;
        }
        caller.openedBy(host.reacting());
        Map<String, String> headers = new TreeMap<>();
        request.headers().forEach(header -> headers.put(header.getKey(), header.getValue()));
        byte[] copy = HttpCodecs.request(request.method(), path, headers, ByteBufUtil.getBytes(request.content()));
        host.sent(new Message(
                kind, host.reacting(), peer, Optional.empty(), new Forwarded(caller, ByteBuffer.wrap(copy))));
        return true;
    }

    /** Sends a request to the peer port of its receiver, or a response to its caller. */
    void deliver(Message message, Path peerPort) throws IOException {
        Forwarded forwarded = (Forwarded) message.payload();
        byte[] bytes = new byte[forwarded.bytes().remaining()];
        forwarded.bytes().get(0, bytes);
        Connection caller = forwarded.caller();
        if (!message.kind().endsWith(RESPONSE)) {
            sockets.connect(
                    message.to(),
                    peerPort,
                    bytes,
                    HttpCodecs.rawResponseReceiver(response -> host.sent(new Message(
                            message.kind() + RESPONSE,
                            message.to(),
                            message.from(),
                            Optional.empty(),
                            new Forwarded(caller, response)))));
        } else if (caller.isOpen()) {
            caller.write(bytes);
            caller.close();
        }
    }

    /** Returns the connection on which one end of a message awaits the response, if that end is the caller. */
    static Optional<Connection> callOf(Node end, Message message) {
        Node caller = message.kind().endsWith(RESPONSE) ? message.to() : message.from();
        return end.equals(caller) ? Optional.of(((Forwarded) message.payload()).caller()) : Optional.empty();
    }
}
