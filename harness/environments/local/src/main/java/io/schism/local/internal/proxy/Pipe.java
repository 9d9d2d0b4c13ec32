package io.schism.local.internal.proxy;

import io.schism.api.spi.tap.Tappable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * One direction of a connection. Reads from the source, queues data that the link delays or blocks, and delivers it in
 * order. End of stream and resets use the same queue, so a dropped link hides them too. Confined to the event loop.
 *
 * <p>The queue holds {@value #CAPACITY} bytes. When it is full, the pipe stops reading, the kernel's buffers fill, and
 * the sender blocks as it would on a full TCP window. Bytes that the observer has intercepted count as queued.
 */
final class Pipe {
    static final int CAPACITY = 512 * 1024;
    /**
     * The bytes charged for each queued chunk on top of its data, which bounds the memory used by many small chunks.
     */
    private static final int CHUNK_OVERHEAD = 96;

    private enum Kind {
        DATA,
        END,
        RESET
    }

    private static final class Chunk {
        final Kind kind;
        final ByteBuffer bytes;
        long releaseAt;

        Chunk(Kind kind, ByteBuffer bytes, long releaseAt) {
            this.kind = kind;
            this.bytes = bytes;
            this.releaseAt = releaseAt;
        }
    }

    private final class InterceptedPiece implements Tappable.Piece {
        private final byte[] bytes;

        InterceptedPiece(byte[] bytes) {
            this.bytes = bytes;
        }

        @Override
        public byte[] bytes() {
            return bytes;
        }

        @Override
        public void forward() {
            handBack(() -> send(ByteBuffer.wrap(bytes)));
        }

        @Override
        public void discard() {
            handBack(() -> {});
        }

        @Override
        public void resetConnection() {
            handBack(() -> {
                ended = true;
                enqueueEnd(Kind.RESET);
            });
        }

        private void handBack(Runnable action) {
            loop.execute(() -> {
                intercepted -= bytes.length + CHUNK_OVERHEAD;
                if (!connection.closed() && !finished && !endQueued) {
                    action.run();
                    queueEndIfDue();
                    flush();
                }
            });
        }
    }

    private final Connection connection;
    private final EventLoop loop;
    private final LinkState link;
    private final ProxySocket source;
    private @Nullable ProxySocket destination;
    private final Queue<Chunk> queue = new ArrayDeque<>();
    private Tappable.Flow observer = Tappable.Flow.NONE;
    /** The observed bytes that have been written to the destination. */
    private long delivered;

    private int queued;
    /** The bytes that the observer has yet to hand back, with their overhead. */
    private int intercepted;
    /** How the source ended, which the destination learns only after the intercepted bytes. */
    private @Nullable Kind sourceEnd;

    private boolean endQueued;
    private long lastRelease = System.nanoTime();
    private boolean ended;
    private boolean finished;
    private @Nullable Long wakeAt;

    Pipe(Connection connection, EventLoop loop, LinkState link, ProxySocket source) {
        this.connection = connection;
        this.loop = loop;
        this.link = link;
        this.source = source;
    }

    /** Returns the number of queued bytes. */
    long queuedBytes() {
        long sum = 0;
        for (Chunk chunk : queue) {
            sum += chunk.bytes.remaining();
        }
        return sum;
    }

    /** Returns whether the source has closed or failed. */
    boolean ended() {
        return ended;
    }

    /** Returns whether the end of the stream has been delivered. */
    boolean finished() {
        return finished;
    }

    /** Sends the bytes ahead of anything read later. They count as traffic on the link. */
    void prepend(ByteBuffer bytes) {
        accept(bytes);
    }

    /** Shows all bytes to the observer, except for those that are already queued. */
    void observe(Tappable.Flow flow) {
        observer = flow;
        delivered = -queuedBytes();
    }

    /** Starts delivery once the destination is connected. */
    void open(ProxySocket target) {
        destination = target;
        flush();
    }

    void readable() {
        if (ended || full()) {
            source.setInterest(SelectionKey.OP_READ, false);
            return;
        }
        ByteBuffer bytes = loop.scratch();
        int count;
        try {
            count = source.read(bytes);
        } catch (IOException e) {
            fail();
            return;
        }
        if (count > 0) {
            accept(bytes.flip());
        }
        if (!ended && (count < 0 || source.notified())) {
            end(Kind.END);
        }
    }

    /** Queues a reset for the destination after the source has failed. */
    void fail() {
        if (!ended) {
            end(Kind.RESET);
        }
    }

    private void end(Kind kind) {
        ended = true;
        source.setInterest(SelectionKey.OP_READ, false);
        sourceEnd = kind;
        queueEndIfDue();
        flush();
    }

    private void queueEndIfDue() {
        if (sourceEnd != null && intercepted == 0 && !endQueued) {
            enqueueEnd(sourceEnd);
        }
    }

    private void enqueueEnd(Kind kind) {
        endQueued = true;
        enqueue(new Chunk(kind, ByteBuffer.allocate(0), nextRelease()));
    }

    private void accept(ByteBuffer bytes) {
        if (intercepted == 0 && !observer.intercepts()) {
            observer.sent(bytes);
            send(bytes);
            return;
        }
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(copy);
        intercepted += copy.length + CHUNK_OVERHEAD;
        observer.intercepted(new InterceptedPiece(copy));
    }

    private void send(ByteBuffer bytes) {
        link.arrived(bytes.remaining());
        if (queue.isEmpty() && link.isUnimpaired() && destination != null && !writeTo(destination, bytes)) {
            return;
        }
        if (bytes.hasRemaining()) {
            ByteBuffer copy = ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
            enqueue(new Chunk(Kind.DATA, copy, nextRelease()));
            flush();
        }
    }

    private long nextRelease() {
        if (link.isUnimpaired() && queue.isEmpty()) {
            return lastRelease;
        }
        long now = System.nanoTime();
        long release = now + link.lagNanos();
        // TCP preserves order, so a chunk with a shorter delay waits for its predecessor.
        lastRelease = release - lastRelease > 0 ? release : lastRelease;
        return lastRelease;
    }

    private void enqueue(Chunk chunk) {
        queue.add(chunk);
        queued += chunk.bytes.remaining() + CHUNK_OVERHEAD;
    }

    private boolean full() {
        return queued + intercepted >= CAPACITY;
    }

    /** Delivers all data that is due. */
    void flush() {
        if (destination == null || finished) {
            updateReading();
            return;
        }
        destination.setInterest(SelectionKey.OP_WRITE, false);
        for (Chunk head = queue.peek(); head != null; head = queue.peek()) {
            long now = System.nanoTime();
            if (link.dropped()) {
                break;
            }
            if (head.releaseAt - now > 0) {
                wake(head.releaseAt);
                break;
            }
            if (head.kind == Kind.RESET) {
                connection.reset();
                return;
            }
            if (head.kind == Kind.END) {
                deliverEnd(destination);
                return;
            }
            int allowance = link.allowance(now);
            if (allowance == 0) {
                wake(link.nextAllowance(now));
                break;
            }
            int offered = Math.min(allowance, head.bytes.remaining());
            int written = deliver(destination, head, offered, now);
            if (written < 0) {
                return;
            }
            if (written < offered) {
                destination.setInterest(SelectionKey.OP_WRITE, true);
                break;
            }
            if (head.bytes.hasRemaining()) {
                continue;
            }
            queue.remove();
            queued -= CHUNK_OVERHEAD;
        }
        updateReading();
    }

    /**
     * Writes up to {@code offered} bytes of the chunk. Returns the number written, or -1 if the destination has failed.
     */
    private int deliver(ProxySocket target, Chunk chunk, int offered, long now) {
        int start = chunk.bytes.position();
        int limit = chunk.bytes.limit();
        chunk.bytes.limit(start + offered);
        boolean alive = writeTo(target, chunk.bytes);
        chunk.bytes.limit(limit);
        if (!alive) {
            return -1;
        }
        int written = chunk.bytes.position() - start;
        queued -= written;
        link.spent(written, now);
        return written;
    }

    /**
     * Writes the bytes to the destination. Returns false if the destination has failed. The queue is then discarded,
     * and the source gets a reset over the opposite pipe.
     */
    private boolean writeTo(ProxySocket target, ByteBuffer bytes) {
        try {
            // Report it first, because the receiver can act on the bytes before write() returns.
            observer.delivering(delivered + bytes.remaining());
            delivered += target.write(bytes);
            return true;
        } catch (IOException e) {
            queue.clear();
            queued = 0;
            ended = true;
            finished = true;
            source.setInterest(SelectionKey.OP_READ, false);
            connection.onPipeBroken(this);
            return false;
        }
    }

    private void deliverEnd(ProxySocket target) {
        boolean broken = false;
        try {
            if (!target.shutdownOutput(source.notified())) {
                target.setInterest(SelectionKey.OP_WRITE, true);
                return;
            }
        } catch (IOException e) {
            broken = true;
        }
        queue.clear();
        finished = true;
        if (broken) {
            connection.onPipeBroken(this);
        }
        connection.pipeFinished();
    }

    private void wake(long time) {
        if (wakeAt != null && wakeAt - time <= 0) {
            return;
        }
        wakeAt = time;
        loop.at(time, () -> {
            if (wakeAt != null && wakeAt == time) {
                wakeAt = null;
                flush();
            }
        });
    }

    /**
     * Moves up the delivery of queued chunks after a delay impairment is healed, so that none waits longer than the
     * delay that remains on the link.
     */
    void reschedule() {
        long latest = System.nanoTime() + link.lagNanos();
        for (Chunk chunk : queue) {
            chunk.releaseAt = chunk.releaseAt - latest > 0 ? latest : chunk.releaseAt;
        }
        lastRelease = lastRelease - latest > 0 ? latest : lastRelease;
    }

    private void updateReading() {
        source.setInterest(SelectionKey.OP_READ, !ended && !full());
    }
}
