package io.schism.docker.internal.agent;

import io.schism.api.spi.tap.Tappable;
import io.schism.api.spi.tap.Tappable.Flow;
import io.schism.api.spi.tap.Tappable.Journal;
import io.schism.api.spi.tap.Tappable.Piece;
import io.schism.linux.spi.disk.FeedFormat;
import io.schism.nemesis.control.Node;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Cleaner;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Merges the proxy's traffic with the journal of the disks, and posts both to the {@link TraceReceiver}. The order is
 * causal: each observation follows all that the journal held when it was made. No node waits for the harness, unless
 * its traffic is intercepted. If the harness falls too far behind, the trace ends with a gap. Thread-safe.
 */
final class TraceSender implements Tappable.Tap, AgentChannel.Inbox {
    /** Each post wakes several processes of the engine, so observations are collected for this long. */
    private static final long BATCH_MILLIS = 100;

    private static final int BATCH_BYTES = 256 << 10;

    /** The bytes that are charged for an observation on top of its data. */
    private static final int OVERHEAD = 96;

    private static final byte[] NO_DATA = new byte[0];
    private static final Cleaner CLEANER = Cleaner.create();

    /** What a record reports. Each has an age in nanoseconds, and a flow, a number and data, which it need not use. */
    enum Kind {
        /** A new flow. The data names its client and server. */
        CONNECTING,
        /** The number is the opposite flow. */
        ACCEPTED,
        SENT,
        /** The number identifies the piece. */
        INTERCEPTED,
        /** The number is the total of {@link Flow#delivering}. */
        DELIVERING,
        CLOSED,
        FILE_CHANGED,
        GAP
    }

    /** How the harness hands a piece back. */
    enum Action {
        FORWARD,
        DISCARD,
        RESET
    }

    private record Observed(long nanoTime, long journalPosition, Kind kind, long flow, long number, byte[] data) {}

    private final Consumer<byte[]> post;
    private final Queue<Observed> queue = new ConcurrentLinkedQueue<>();
    private final Map<Long, Piece> pieces = new ConcurrentHashMap<>();
    private final AtomicLong free;
    private final AtomicLong ids = new AtomicLong();
    private final Semaphore urgent = new Semaphore(0);
    private final ByteArrayOutputStream batch = new ByteArrayOutputStream();
    private volatile Journal journal = Journal.NONE;
    private volatile boolean intercepting;
    private volatile boolean overflowed;

    /** Creates a sender that queues at most {@code capacity} bytes. */
    TraceSender(Consumer<byte[]> post, long capacity) {
        this.post = post;
        this.free = new AtomicLong(capacity);
    }

    void merge(Journal ofDisks) {
        journal = ofDisks;
    }

    void intercept(boolean enabled) {
        intercepting = enabled;
    }

    @Override
    public Flow connecting(Node client, Node server) {
        long id = ids.incrementAndGet();
        add(Kind.CONNECTING, id, 0, (client + " " + server).getBytes(StandardCharsets.UTF_8));
        return open(id);
    }

    private Flow open(long id) {
        Flow flow = new Flow() {
            @Override
            public Flow accepted() {
                long opposite = ids.incrementAndGet();
                add(Kind.ACCEPTED, id, opposite, NO_DATA);
                return open(opposite);
            }

            @Override
            public void sent(ByteBuffer bytes) {
                byte[] copy = new byte[bytes.remaining()];
                bytes.get(bytes.position(), copy);
                add(Kind.SENT, id, 0, copy);
            }

            @Override
            public boolean intercepts() {
                return intercepting && !overflowed;
            }

            @Override
            public void intercepted(Piece piece) {
                long number = ids.incrementAndGet();
                pieces.put(number, piece);
                add(Kind.INTERCEPTED, id, number, piece.bytes());
                urgent.release();
            }

            @Override
            public void delivering(long total) {
                add(Kind.DELIVERING, id, total, NO_DATA);
            }
        };
        // The proxy does not report the end of a flow; it only stops referring to it.
        CLEANER.register(flow, () -> add(Kind.CLOSED, id, 0, NO_DATA));
        return flow;
    }

    private void add(Kind kind, long flow, long number, byte[] data) {
        if (!overflowed && free.get() < data.length) {
            enqueue(new Observed(System.nanoTime(), 0, Kind.GAP, 0, 0, NO_DATA));
            overflowed = true;
        }
        // Every piece must be handed back. The proxy limits their size.
        if (!overflowed || kind == Kind.INTERCEPTED) {
            enqueue(new Observed(System.nanoTime(), journal.position(), kind, flow, number, data));
        }
    }

    private void enqueue(Observed observed) {
        free.addAndGet(-observed.data.length - OVERHEAD);
        queue.add(observed);
    }

    /** Flushes regularly, and at once for an intercepted piece, until the thread is interrupted. */
    void run() {
        try {
            while (true) {
                if (urgent.tryAcquire(BATCH_MILLIS, TimeUnit.MILLISECONDS)) {
                    urgent.drainPermits();
                }
                flush();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Posts all that has been observed so far. */
    synchronized void flush() {
        long end = journal.position();
        try {
            for (int count = queue.size(); count > 0; count--) {
                Observed next = queue.remove();
                free.addAndGet(next.data.length + OVERHEAD);
                writeJournal(next.journalPosition);
                write(next.kind, System.nanoTime() - next.nanoTime, next.flow, next.number, next.data);
            }
            writeJournal(end);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        postBatch();
    }

    private void writeJournal(long position) throws IOException {
        if (!journal.readTo(
                position,
                (age, operation) -> write(
                        Kind.FILE_CHANGED,
                        age,
                        0,
                        0,
                        FeedFormat.encode(operation).array()))) {
            write(Kind.GAP, 0, 0, 0, NO_DATA);
            overflowed = true;
            journal = Journal.NONE;
        }
    }

    private void write(Kind kind, long ageNanos, long flow, long number, byte[] data) throws IOException {
        DataOutputStream out = new DataOutputStream(batch);
        out.writeByte(kind.ordinal());
        out.writeLong(ageNanos);
        out.writeLong(flow);
        out.writeLong(number);
        out.writeInt(data.length);
        out.write(data);
        if (batch.size() >= BATCH_BYTES) {
            postBatch();
        }
    }

    private void postBatch() {
        if (batch.size() > 0) {
            post.accept(batch.toByteArray());
            batch.reset();
        }
    }

    /** Takes back an intercepted piece. */
    @Override
    public void receive(DataInputStream bytes) throws IOException {
        Piece piece = Objects.requireNonNull(pieces.remove(bytes.readLong()));
        switch (Action.values()[bytes.readByte()]) {
            case FORWARD -> piece.forward();
            case DISCARD -> piece.discard();
            case RESET -> piece.resetConnection();
        }
    }
}
