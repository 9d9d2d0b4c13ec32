package io.schism.core.spi.protocol;

import io.schism.api.spi.tap.WireProtocol;
import io.schism.api.spi.tap.WireProtocol.ConnectionDecoder;
import io.schism.checkers.raft.RaftMessage;
import io.schism.nemesis.control.Node;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decodes one TCP connection between two nodes with the protocol that its first bytes select. Not thread-safe, except
 * for {@link #isOpaque}.
 */
final class PeerConnection {
    /** How much a server may send before its client has selected a protocol. */
    private static final int MAX_GREETING_BYTES = 1 << 16;

    private static final byte TLS_HANDSHAKE = 22;
    private static final byte TLS_MAJOR_VERSION = 3;

    private final Node client;
    private final Node server;
    private final List<LibraryTrace> libraries;
    private final ByteArrayOutputStream opening = new ByteArrayOutputStream();
    private final ByteArrayOutputStream greeting = new ByteArrayOutputStream();
    private final List<Message> decoded = new ArrayList<>();
    private @Nullable Selection selection;
    private volatile Framing framing = Framing.UNDECIDED;
    private boolean separable;
    private long time;

    /** What the first bytes of a connection show. */
    enum Framing {
        UNDECIDED,
        /** A Raft library uses this framing. */
        KNOWN,
        TLS,
        UNKNOWN
    }

    /** A decoded message. {@code trace} is empty if its group is not checked. */
    record Message(WireProtocol library, String group, Optional<GroupTrace> trace, RaftMessage message) {}

    private record Selection(LibraryTrace library, ConnectionDecoder decoder) {}

    PeerConnection(Node client, Node server, List<LibraryTrace> libraries) {
        this.client = client;
        this.server = server;
        this.libraries = libraries;
    }

    Framing framing() {
        return framing;
    }

    /** Returns whether the connection will never yield a message. */
    boolean isOpaque() {
        return framing == Framing.TLS || framing == Framing.UNKNOWN;
    }

    /** See {@link ConnectionDecoder#lastPieceIsSeparable}. */
    boolean lastPieceIsSeparable() {
        return separable;
    }

    /** Returns the messages that the next bytes of the client or the server complete. */
    List<Message> decode(long now, boolean fromClient, byte[] bytes) throws IOException {
        time = now;
        decoded.clear();
        separable = false;
        if (framing == Framing.UNDECIDED) {
            (fromClient ? opening : greeting).writeBytes(bytes);
            select();
        } else {
            feed(fromClient, bytes);
            separable = selection != null && selection.decoder().lastPieceIsSeparable();
        }
        return List.copyOf(decoded);
    }

    private void select() throws IOException {
        if (opening.size() < WireProtocol.OPENING_BYTES) {
            framing = greeting.size() > MAX_GREETING_BYTES ? Framing.UNKNOWN : Framing.UNDECIDED;
            return;
        }
        byte[] first = Arrays.copyOf(opening.toByteArray(), WireProtocol.OPENING_BYTES);
        selection = libraries.stream()
                .filter(library -> library.protocol.matches(first))
                .findFirst()
                .map(library -> new Selection(library, library.decoder.connection(client, server, sink(library))))
                .orElse(null);
        if (selection == null) {
            framing = first[0] == TLS_HANDSHAKE && first[1] == TLS_MAJOR_VERSION ? Framing.TLS : Framing.UNKNOWN;
            return;
        }
        framing = Framing.KNOWN;
        feed(true, opening.toByteArray());
        if (greeting.size() > 0) {
            feed(false, greeting.toByteArray());
        }
    }

    private void feed(boolean fromClient, byte[] bytes) throws IOException {
        Selection selected = selection;
        if (selected != null) {
            selected.library().decode(() -> {
                if (fromClient) {
                    selected.decoder().fromClient(bytes);
                } else {
                    selected.decoder().fromServer(bytes);
                }
            });
        }
    }

    private WireProtocol.Sink sink(LibraryTrace library) {
        return new WireProtocol.Sink() {
            @Override
            public void message(String group, RaftMessage message) {
                library.recognize();
                decoded.add(new Message(library.protocol, group, library.group(time, group), message));
            }

            @Override
            public void identify(String group, String peerId, String node) {
                library.group(time, group).ifPresent(trace -> trace.identify(time, peerId, node));
            }
        };
    }
}
