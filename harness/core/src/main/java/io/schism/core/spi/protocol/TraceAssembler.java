package io.schism.core.spi.protocol;

import io.schism.api.spi.tap.Tappable.NodeChange;
import io.schism.api.system.RaftProtocol;
import io.schism.api.system.RaftProtocol.ConnectionDecoder;
import io.schism.api.system.RaftProtocol.Decoder;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Bootstrapped;
import io.schism.checkers.raft.RaftEvent.DataLost;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.Gap;
import io.schism.checkers.raft.RaftEvent.PowerLost;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftEvent.Started;
import io.schism.checkers.raft.RaftMessage;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Turns what a tap observed into Raft events, with the system's decoders. Not thread-safe. */
final class TraceAssembler {
    private final RaftProtocol protocol;
    private final List<Node> voters;
    private final Consumer<RaftEvent> events;
    private final Map<Node, Long> incarnations = new HashMap<>();
    private final DiskEvents disks = new DiskEvents();
    /** The nodes that still have the data of the previous epoch. */
    private final Set<Node> unrestored = new HashSet<>();

    private final List<RaftMessage> decoded = new ArrayList<>();
    private Decoder decoder;
    private long epoch;

    /** One direction of a connection. Only the tap's caller refers to it, so it ends with the connection. */
    static final class Direction {
        private final Node from;
        private final Node to;
        private final @Nullable Direction request;
        private final Queue<InFlight> inFlight = new ArrayDeque<>();
        private @Nullable ConnectionDecoder decoder;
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
    }

    /**
     * The messages that a piece of {@code length} bytes completes; see {@link ConnectionDecoder#lastPieceIsSeparable}.
     */
    record DecodedPiece(List<Sent> messages, int length, boolean separable) {}

    /**
     * A message, and the offset of the piece that completed it. It counts as delivered with the first byte of that
     * piece: a delivery that is recorded early can only justify more.
     */
    private record InFlight(Sent sent, long offset) {}

    TraceAssembler(RaftProtocol protocol, List<Node> voters, Consumer<RaftEvent> events) {
        this.protocol = protocol;
        this.voters = voters;
        this.events = events;
        decoder = protocol.raftDecoder();
        bootstrap(0);
    }

    private void bootstrap(long time) {
        events.accept(
                new Bootstrapped(time, epoch, voters.stream().map(Node::name).toList(), decoder.quorums()));
    }

    void changed(long time, Node node, NodeChange change) {
        switch (change) {
            case STARTING -> {
                requireRestored(time, node);
                incarnations.merge(node, 1L, Long::sum);
                disks.restarted(node);
                events.accept(new Started(time, decoder.member(node)));
            }
            case POWER_LOST -> {
                events.accept(new PowerLost(time, decoder.member(node)));
                if (protocol.raftSkipsSyncs()) {
                    events.accept(new DataLost(time, decoder.member(node)));
                }
            }
            case DATA_LOST -> events.accept(new DataLost(time, decoder.member(node)));
            case RESTORED -> {
                if (!unrestored.contains(node)) {
                    epoch++;
                    unrestored.addAll(voters);
                    incarnations.clear();
                    decoder = protocol.raftDecoder();
                    bootstrap(time);
                }
                unrestored.remove(node);
            }
        }
    }

    private void requireRestored(long time, Node node) {
        if (unrestored.contains(node)) {
            events.accept(new Gap(time, node + " ran with its old data after other nodes were restored"));
        }
    }

    /** Binds a direction to the process that is running now, because its bytes may be read after a restart. */
    void open(long time, Direction direction) {
        requireRestored(time, direction.from);
        Direction request = direction.request;
        direction.incarnation = incarnations.getOrDefault(direction.from, 0L);
        direction.epoch = request == null ? epoch : request.epoch;
        direction.decoder =
                request == null ? decoder.connection(direction.from, direction.to, decoded::add) : request.decoder;
        if (direction.epoch != epoch) {
            events.accept(new Gap(time, direction.from + " accepted a connection from before the restore"));
        }
    }

    /** Decodes the next bytes of a sender. */
    DecodedPiece sent(long time, Direction direction, byte[] bytes) throws IOException {
        if (direction.epoch != epoch || direction.decoder == null) {
            return new DecodedPiece(List.of(), bytes.length, false);
        }
        if (direction.request == null) {
            direction.decoder.fromClient(bytes);
        } else {
            direction.decoder.fromServer(bytes);
        }
        List<Sent> messages = new ArrayList<>(decoded.size());
        decoded.forEach(message -> messages.add(new Sent(time, message, direction.incarnation)));
        decoded.clear();
        messages.forEach(events);
        return new DecodedPiece(messages, bytes.length, direction.decoder.lastPieceIsSeparable());
    }

    /** Notes the piece that the receiver gets next. */
    void forwarded(Direction direction, DecodedPiece piece) {
        piece.messages().forEach(sent -> direction.inFlight.add(new InFlight(sent, direction.bytes)));
        direction.bytes += piece.length();
    }

    void delivering(long time, Direction direction, long total) {
        while (direction.epoch == epoch
                && !direction.inFlight.isEmpty()
                && direction.inFlight.element().offset() < total) {
            Sent sent = direction.inFlight.remove().sent();
            events.accept(new Delivered(time, sent.message(), sent.time()));
        }
    }

    void fileChanged(long time, FileOperation operation) throws IOException {
        disks.decode(time, decoder, operation).ifPresent(events);
    }
}
