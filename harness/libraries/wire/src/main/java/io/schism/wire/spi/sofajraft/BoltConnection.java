package io.schism.wire.spi.sofajraft;

import io.schism.api.spi.tap.WireProtocol;
import io.schism.nemesis.control.Node;
import io.schism.wire.spi.sofajraft.BoltFrames.Frame;
import io.schism.wire.spi.sofajraft.JraftMessages.Request;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Pairs the requests and responses of a connection, which any number of Raft groups share with the application's own
 * calls. A response names neither its group nor what it acknowledges.
 */
final class BoltConnection implements WireProtocol.ConnectionDecoder {
    private static final int MAX_PENDING_REQUESTS = 1 << 16;

    private final Node client;
    private final Node server;
    private final WireProtocol.Sink sink;
    private final BoltFrames requests = new BoltFrames(JraftMessages::isRaftMessage, this::request);
    private final BoltFrames responses = new BoltFrames(JraftMessages::isRaftMessage, this::response);
    private final Map<Integer, Request> pending = new LinkedHashMap<>();
    private boolean forgotRequests;
    private boolean separable;

    BoltConnection(Node client, Node server, WireProtocol.Sink sink) {
        this.client = client;
        this.server = server;
        this.sink = sink;
    }

    @Override
    public void fromClient(byte[] bytes) throws IOException {
        separable = requests.add(bytes);
    }

    @Override
    public void fromServer(byte[] bytes) throws IOException {
        separable = responses.add(bytes);
    }

    @Override
    public boolean lastPieceIsSeparable() {
        return separable;
    }

    private void request(Frame frame) throws IOException {
        Request request = JraftMessages.request(
                        frame.className(), frame.content(), client.name(), server.name(), UnaryOperator.identity())
                .orElse(null);
        if (request == null) {
            return;
        }
        request.senderId().ifPresent(id -> sink.identify(request.group(), id, client.name()));
        sink.identify(request.group(), request.receiverId(), server.name());
        sink.message(request.group(), request.message());
        pending.put(frame.id(), request);
        if (pending.size() > MAX_PENDING_REQUESTS) {
            pending.remove(pending.keySet().iterator().next());
            forgotRequests = true;
        }
    }

    private void response(Frame frame) throws IOException {
        // A Bolt server can also call its client, and numbers those requests by itself.
        if (!frame.response()) {
            return;
        }
        Request request = pending.remove(frame.id());
        if (request != null) {
            JraftMessages.response(frame.className(), frame.content(), request.message())
                    .ifPresent(response -> sink.message(request.group(), response));
        } else if (forgotRequests && JraftMessages.isRaftMessage(frame.className())) {
            // Without this vote or acknowledgement, the leader's next step could seem to lack a quorum.
            throw new IOException(server.name() + " responded to a request that is too old to be remembered");
        }
    }
}
