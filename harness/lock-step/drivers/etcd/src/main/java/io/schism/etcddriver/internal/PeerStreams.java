package io.schism.etcddriver.internal;

import io.schism.api.spi.tap.FrameBuffer;
import io.schism.etcddriver.internal.UnixSockets.Connection;
import io.schism.etcddriver.internal.UnixSockets.Receiver;
import io.schism.wire.spi.etcd.AppendStream;
import io.schism.wire.spi.etcd.MessageStream;
import io.schism.wire.spi.etcd.RaftPb;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * The two streams of one type between a member and the driver, which stands in for one of its peers. The driver decodes
 * one and encodes the other, so even compact appends can be reordered. Not thread-safe.
 */
final class PeerStreams {
    private final boolean appendsOnly;
    private AppendStream encoder = new AppendStream();

    /** The stream from which the member reads, and that to which it writes. */
    private Optional<Connection> inbox = Optional.empty();

    private Optional<Connection> outbox = Optional.empty();

    private boolean broken;

    /** Requests a stream from the member. */
    interface Dialer {
        Optional<Connection> dial(Receiver receiver) throws IOException;
    }

    PeerStreams(boolean appendsOnly) {
        this.appendsOnly = appendsOnly;
    }

    /**
     * Takes the stream that the member has requested, and requests the opposite one unless that is up.
     *
     * @param messages receives each serialized {@code Message} that the member sends
     */
    void open(Connection requested, Dialer dialer, MessageStream.Sink messages) throws IOException {
        inbox = Optional.of(requested);
        encoder = new AppendStream();
        if (outbox.filter(Connection::isOpen).isEmpty()) {
            MessageStream.Sink sink = message -> {
                if (RaftPb.kind(message).isPresent()) {
                    messages.add(message);
                } else {
                    echoKeepAlive(message);
                }
            };
            FrameBuffer frames = appendsOnly ? new AppendStream().decoder(sink) : MessageStream.decoder(sink);
            outbox = dialer.dial(HttpCodecs.streamReceiver(frames::add));
        }
    }

    /** Without keep-alives, an idle stream would time out, and the member would take its peer for inactive. */
    private void echoKeepAlive(ByteBuffer keepAlive) throws IOException {
        if (isReadable()) {
            inbox.orElseThrow().write(appendsOnly ? new byte[] {AppendStream.KEEP_ALIVE} : withLength(keepAlive));
        }
    }

    /** Returns whether the member reads from its stream. */
    boolean isReadable() {
        return inbox.filter(Connection::isOpen).isPresent();
    }

    /** Returns whether the streams have been broken since the last call. */
    boolean takeBreak() {
        boolean taken = broken;
        broken = false;
        return taken;
    }

    /** Sends the member a serialized {@code Message}, or only the first half of its frame. */
    void write(byte[] message, boolean whole) throws IOException {
        byte[] frame = appendsOnly ? encoder.encode(message) : withLength(ByteBuffer.wrap(message));
        inbox.orElseThrow().write(whole ? frame : Arrays.copyOf(frame, frame.length / 2));
    }

    private static byte[] withLength(ByteBuffer message) {
        return ByteBuffer.allocate(Long.BYTES + message.remaining())
                .putLong(message.remaining())
                .put(message)
                .array();
    }

    /** Breaks both streams. The member then requests a new one. */
    void close() throws IOException {
        broken = true;
        if (outbox.isPresent()) {
            outbox.get().close();
        }
        if (inbox.isPresent()) {
            inbox.get().close();
        }
    }
}
