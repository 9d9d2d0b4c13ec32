package io.schism.docker.internal.agent;

import io.schism.api.spi.tap.Tappable;
import io.schism.api.spi.tap.Tappable.Flow;
import io.schism.docker.internal.agent.TraceSender.Action;
import io.schism.docker.internal.agent.TraceSender.Kind;
import io.schism.linux.spi.disk.FeedFormat;
import io.schism.nemesis.control.Node;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Replays what the {@link TraceSender} has observed to a tap and a journal in the harness, in the same order. The
 * engine may have another clock, so an observation is dated by its age on arrival. Thread-safe, with one thread that
 * receives and one that reads the journal.
 */
public final class TraceReceiver implements AgentChannel.Inbox, Tappable.Journal {
    private static final long CAPACITY_BYTES = 32 << 20;
    private static final long GAP = -1;

    private record Change(long nanoTime, byte[] encoded) {}

    private final Consumer<byte[]> post;
    private final Runnable flush;
    private final Map<Long, Flow> flows = new HashMap<>();
    private final Queue<Change> changes = new ConcurrentLinkedQueue<>();
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong read = new AtomicLong();
    private volatile boolean gap;
    private volatile Tappable.Tap tap = Tappable.Tap.NONE;

    /**
     * Creates a receiver without a tap.
     *
     * @param post sends bytes to the sender, without blocking
     * @param flush see {@link AgentControl#flush}
     */
    public TraceReceiver(Consumer<byte[]> post, Runnable flush) {
        this.post = post;
        this.flush = flush;
    }

    /** Shows all later connections to the tap. */
    public void tap(Tappable.Tap newTap) {
        tap = newTap;
    }

    @Override
    public void receive(DataInputStream batch) throws IOException {
        long arrival = System.nanoTime();
        while (batch.available() > 0) {
            Kind kind = Kind.values()[batch.readByte()];
            long nanoTime = arrival - batch.readLong();
            long id = batch.readLong();
            long number = batch.readLong();
            byte[] data = batch.readNBytes(batch.readInt());
            tap.backdate(nanoTime, () -> replay(kind, nanoTime, id, number, data));
        }
    }

    private void replay(Kind kind, long nanoTime, long id, long number, byte[] data) {
        Flow flow = flows.getOrDefault(id, Flow.NONE);
        switch (kind) {
            case CONNECTING -> {
                String[] ends = new String(data, StandardCharsets.UTF_8).split(" ", 2);
                flows.put(id, tap.connecting(new Node(ends[0]), new Node(ends[1])));
            }
            case ACCEPTED -> flows.put(number, flow.accepted());
            case SENT -> flow.sent(ByteBuffer.wrap(data));
            case INTERCEPTED -> flow.intercepted(new RemotePiece(number, data, post));
            case DELIVERING -> flow.delivering(number);
            case CLOSED -> flows.remove(id);
            case FILE_CHANGED -> append(nanoTime, data);
            case GAP -> gap = true;
        }
    }

    private void append(long nanoTime, byte[] encoded) {
        if (usage() >= 1) {
            gap = true;
        } else {
            changes.add(new Change(nanoTime, encoded));
            written.addAndGet(encoded.length);
        }
    }

    @Override
    public void catchUp() {
        flush.run();
    }

    @Override
    public long position() {
        return gap ? GAP : written.get();
    }

    @Override
    public double usage() {
        return (double) (written.get() - read.get()) / CAPACITY_BYTES;
    }

    @Override
    public boolean readTo(long position, Handler handler) throws IOException {
        while (read.get() < position) {
            Change next = changes.remove();
            read.addAndGet(next.encoded.length);
            handler.accept(
                    System.nanoTime() - next.nanoTime,
                    FeedFormat.decode(new DataInputStream(new ByteArrayInputStream(next.encoded))));
        }
        return position != GAP;
    }

    private record RemotePiece(long number, byte[] bytes, Consumer<byte[]> post) implements Tappable.Piece {
        @Override
        public void forward() {
            handBack(Action.FORWARD);
        }

        @Override
        public void discard() {
            handBack(Action.DISCARD);
        }

        @Override
        public void resetConnection() {
            handBack(Action.RESET);
        }

        private void handBack(Action action) {
            post.accept(ByteBuffer.allocate(Long.BYTES + 1)
                    .putLong(number)
                    .put((byte) action.ordinal())
                    .array());
        }
    }
}
