package io.schism.core.spi.protocol;

import io.schism.api.spi.tap.Tappable.NodeChange;
import io.schism.api.spi.tap.WireProtocol;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.DataLost;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.Gap;
import io.schism.checkers.raft.RaftEvent.PowerLost;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Turns what a tap observed into the Raft events of each group, with the decoders of all libraries. Not thread-safe. */
final class TraceAssembler {
    final EncryptedLinks encrypted = new EncryptedLinks();

    private final boolean skipsSyncs;
    private final List<Node> nodes;
    private final PeerTraffic traffic;
    private final Map<Node, Long> incarnations = new LinkedHashMap<>();

    /** The nodes that still have the data of the previous epoch. */
    private final Set<Node> unrestored = new HashSet<>();

    private List<LibraryTrace> libraries;
    private long epoch;

    /** One direction of a connection. Only the tap's caller refers to it, so it ends with the connection. */
    static final class Direction {
        private final Node from;
        private final Node to;
        private final @Nullable Direction request;
        private final Queue<InFlight> inFlight = new ArrayDeque<>();
        private volatile @Nullable PeerConnection connection;
        private long epoch;
        private long incarnation;
        private long bytes;

        Direction(Node client, Node server) {
            this(client, server, null);
        }

        private Direction(Node from, Node to, @Nullable Direction request) {
            this.from = from;
            this.to = to;
            this.request = request;
        }

        Direction opposite() {
            return new Direction(to, from, this);
        }

        Link link() {
            return new Link(from, to);
        }

        /** Returns whether the bytes need not be decoded any longer. Thread-safe. */
        boolean isOpaque() {
            PeerConnection current = connection;
            return current != null && current.isOpaque();
        }
    }

    /** A message, and the trace of its group unless that is not checked. */
    record SentInGroup(Sent sent, Optional<GroupTrace> trace) {}

    /**
     * The messages that a piece of {@code length} bytes completes; see {@link PeerConnection#lastPieceIsSeparable}.
     */
    record DecodedPiece(List<SentInGroup> messages, int length, boolean separable) {}

    /**
     * A message, and the offset of the piece that completed it. It counts as delivered with the first byte of that
     * piece: a delivery that is recorded early can only justify more.
     */
    private record InFlight(SentInGroup message, long offset) {}

    /**
     * Creates the assembler.
     *
     * @param skipsSyncs see {@link io.schism.api.system.RaftProtocol#raftSkipsSyncs}
     * @param groups returns the receiver of a group's events, or empty if the group is not checked
     */
    TraceAssembler(
            List<WireProtocol> protocols,
            boolean skipsSyncs,
            List<Node> nodes,
            Function<String, Optional<Consumer<RaftEvent>>> groups,
            PeerTraffic traffic) {
        this.skipsSyncs = skipsSyncs;
        this.nodes = nodes;
        this.traffic = traffic;
        libraries = protocols.stream()
                .map(protocol -> new LibraryTrace(protocol, nodes, epoch, incarnations, groups))
                .toList();
    }

    void changed(long time, Node node, NodeChange change) {
        switch (change) {
            case STARTING -> {
                requireRestored(time, node);
                libraries.forEach(library -> library.starting(time, node));
                traffic.starting(node, incarnations.merge(node, 1L, Long::sum));
            }
            case POWER_LOST -> {
                broadcast(node, member -> new PowerLost(time, member));
                if (skipsSyncs) {
                    broadcast(node, member -> new DataLost(time, member));
                }
            }
            case DATA_LOST -> broadcast(node, member -> new DataLost(time, member));
            case RESTORED -> {
                if (!unrestored.contains(node)) {
                    flush();
                    epoch++;
                    unrestored.addAll(nodes);
                    incarnations.clear();
                    libraries = libraries.stream().map(LibraryTrace::nextEpoch).toList();
                }
                unrestored.remove(node);
            }
        }
    }

    private void broadcast(Node node, Function<String, RaftEvent> ofMember) {
        libraries.forEach(library -> library.broadcast(ofMember.apply(library.decoder.member(node))));
    }

    /** Adds an event to the trace of every group. */
    void broadcast(RaftEvent event) {
        libraries.forEach(library -> library.broadcast(event));
    }

    /** Ends all traces with a gap. Nothing is decoded afterwards. */
    void end(long time, String reason) {
        traffic.ended(reason);
        broadcast(new Gap(time, reason));
        flush();
    }

    /** Passes on the events that still wait for a peer to be identified. */
    void flush() {
        libraries.forEach(LibraryTrace::flush);
    }

    private void requireRestored(long time, Node node) {
        if (unrestored.contains(node)) {
            broadcast(new Gap(time, node + " ran with its old data after other nodes were restored"));
        }
    }

    /** Binds a direction to the process that is running now, because its bytes may be read after a restart. */
    void open(long time, Direction direction) {
        requireRestored(time, direction.from);
        Direction request = direction.request;
        direction.incarnation = incarnations.getOrDefault(direction.from, 0L);
        direction.epoch = request == null ? epoch : request.epoch;
        direction.connection =
                request == null ? new PeerConnection(direction.from, direction.to, libraries) : request.connection;
        if (direction.epoch != epoch) {
            broadcast(new Gap(time, direction.from + " accepted a connection from before the restore"));
        }
    }

    /** Decodes the next bytes of a sender. */
    DecodedPiece sent(long time, Direction direction, byte[] bytes) throws IOException {
        PeerConnection connection = direction.connection;
        if (direction.epoch != epoch || connection == null) {
            return new DecodedPiece(List.of(), bytes.length, false);
        }
        List<SentInGroup> messages = new ArrayList<>();
        Link opened = (direction.request == null ? direction : direction.request).link();
        for (PeerConnection.Message decoded : connection.decode(time, direction.request == null, bytes)) {
            Sent sent = new Sent(time, decoded.message(), direction.incarnation);
            encrypted.sent(opened, direction.link(), decoded.message());
            decoded.trace().ifPresent(trace -> {
                trace.accept(sent);
                traffic.sent(decoded.library(), decoded.group(), direction.from, sent);
            });
            messages.add(new SentInGroup(sent, decoded.trace()));
        }
        if (connection.framing() == PeerConnection.Framing.TLS) {
            encrypted.handshake(opened);
        }
        if (messages.isEmpty()) {
            traffic.carried(connection.framing());
        }
        return new DecodedPiece(messages, bytes.length, connection.lastPieceIsSeparable());
    }

    /** Notes the piece that the receiver gets next. */
    void forwarded(Direction direction, DecodedPiece piece) {
        piece.messages().forEach(message -> direction.inFlight.add(new InFlight(message, direction.bytes)));
        direction.bytes += piece.length();
    }

    void delivering(long time, Direction direction, long total) {
        while (direction.epoch == epoch
                && !direction.inFlight.isEmpty()
                && direction.inFlight.element().offset() < total) {
            SentInGroup message = direction.inFlight.remove().message();
            Sent sent = message.sent();
            message.trace().ifPresent(trace -> trace.accept(new Delivered(time, sent.message(), sent.time())));
        }
    }

    void fileChanged(long time, FileOperation operation) throws IOException {
        for (LibraryTrace library : libraries) {
            library.fileChanged(time, operation);
        }
    }

    /** Returns why a library was ruled out although its framing or its files were seen. */
    Optional<String> failure() {
        return libraries.stream()
                .flatMap(library -> library
                        .failure()
                        .map(cause -> "the traffic resembles " + library.protocol.name() + ", but cannot be decoded: "
                                + cause)
                        .stream())
                .findFirst();
    }
}
