package io.schism.core.spi.protocol;

import io.schism.api.spi.tap.Tappable;
import io.schism.checkers.raft.RaftEvent.Configured;
import io.schism.core.spi.protocol.TraceAssembler.DecodedPiece;
import io.schism.core.spi.protocol.TraceAssembler.Direction;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.MessageControl.Fate;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies peer traffic into a queue, and merges it with the journal of the disks. The order is causal: each observation
 * is queued before its node can proceed, and follows all that the journal held at that moment. The clients pause while
 * the tap is {@link #behind}. If the queue or the journal fills up nevertheless, the trace ends with a gap.
 * Thread-safe, but only one thread may {@link #drain}.
 *
 * <p>Traffic waits for the decoder only while the {@link MessageGate} has interceptors. After a gap, all of it passes.
 */
final class DecodingTap implements Tappable.Tap {
    /** The bytes that are charged for an observation on top of its data. */
    private static final int OVERHEAD = 96;

    /** The share of the queue or the journal at which the clients pause. The rest takes what the nodes still send. */
    private static final double HIGH_WATER_MARK = 0.25;

    private static final String OVERLOAD = "the nodes sent or wrote more at once than the decoder can buffer";

    /** The time of the observations that the current thread reports, unless that is the present. */
    private static final ThreadLocal<@Nullable Long> BACKDATED = new ThreadLocal<>();

    private final Queue<Observed> queue = new ConcurrentLinkedQueue<>();
    private final long capacity;
    private final AtomicLong free;
    private final AtomicLong changes = new AtomicLong();
    private final AtomicLong lastBackdated = new AtomicLong();
    private final LongSupplier clock;
    private final TraceAssembler assembler;
    private final Tappable.Tap other;
    private final Tappable.Journal journal;
    private final MessageGate gate;

    private volatile @Nullable Thread decoder;
    private volatile boolean accepting = true;
    private boolean ended;

    private interface Step {
        void run(long time) throws IOException;

        /** Called if the step failed, or will never run because the trace has ended. */
        default void abandon() {}
    }

    private record Observed(long time, long journalPosition, int size, Step step) {}

    /**
     * Creates a tap that queues at most {@code capacity} bytes.
     *
     * @param other supplies the nodes' variables, and is told of their changes too
     */
    DecodingTap(
            TraceAssembler assembler,
            Tappable.Tap other,
            Tappable.Journal journal,
            MessageGate gate,
            LongSupplier clock,
            long capacity) {
        this.assembler = assembler;
        this.other = other;
        this.journal = journal;
        this.gate = gate;
        this.clock = clock;
        this.capacity = capacity;
        free = new AtomicLong(capacity);
    }

    @Override
    public Map<String, String> variables() {
        return other.variables();
    }

    @Override
    public void changed(Node node, Tappable.NodeChange change) {
        other.changed(node, change);
        changes.incrementAndGet();
        add(0, time -> assembler.changed(time, node, change));
    }

    /** Adds the configurations that a query returns, unless a node is started or restored while it runs. */
    void report(Supplier<List<Configured>> query) {
        long before = changes.get();
        List<Configured> reports = query.get();
        journal.catchUp(); // the reports must follow their causes
        add(0, time -> {
            if (changes.get() == before) {
                reports.forEach(assembler::broadcast);
            }
        });
    }

    @Override
    public void watchInterception(Consumer<Boolean> listener) {
        gate.watch(listener);
    }

    @Override
    public void backdate(long nanoTime, Runnable reports) {
        long estimate = clock.getAsLong() - (System.nanoTime() - nanoTime);
        // The rules compare the times of messages, so jitter must not reorder them. All before the start have time 0.
        BACKDATED.set(lastBackdated.updateAndGet(last -> Math.max(estimate, last == 0 ? 0 : last + 1)));
        try {
            reports.run();
        } finally {
            BACKDATED.set(null);
        }
    }

    @Override
    public Tappable.Flow connecting(Node client, Node server) {
        return open(new Direction(client, server));
    }

    private Tappable.Flow open(Direction direction) {
        add(0, time -> assembler.open(time, direction));
        InterceptedPieces pieces = new InterceptedPieces();
        return new Tappable.Flow() {
            @Override
            public Tappable.Flow accepted() {
                return open(direction.opposite());
            }

            @Override
            public void sent(ByteBuffer bytes) {
                if (accepting && !direction.isOpaque()) {
                    byte[] copy = copy(bytes);
                    add(copy.length, time -> assembler.forwarded(direction, assembler.sent(time, direction, copy)));
                }
            }

            @Override
            public boolean intercepts() {
                return accepting && gate.hasInterceptors() && !direction.isOpaque();
            }

            @Override
            public void intercepted(Tappable.Piece piece) {
                add(piece.bytes().length, new Decision(direction, piece.bytes(), pieces.add(piece)));
                LockSupport.unpark(decoder);
            }

            @Override
            public void delivering(long total) {
                if (!direction.isOpaque()) {
                    add(0, time -> assembler.delivering(time, direction, total));
                }
            }
        };
    }

    /** Decodes an intercepted piece, and settles it once the gate has decided on all its messages. */
    private final class Decision implements Step {
        private final Direction direction;
        private final byte[] bytes;
        private final InterceptedPieces.Pending pending;

        Decision(Direction direction, byte[] bytes, InterceptedPieces.Pending pending) {
            this.direction = direction;
            this.bytes = bytes;
            this.pending = pending;
        }

        @Override
        public void run(long time) throws IOException {
            DecodedPiece piece = assembler.sent(time, direction, bytes);
            pending.decoded(piece.separable(), () -> add(0, later -> assembler.forwarded(direction, piece)));
            CompletableFuture<Fate> fate = CompletableFuture.completedFuture(Fate.DELIVER);
            for (TraceAssembler.SentInGroup message : piece.messages()) {
                fate = fate.thenCombine(
                        gate.decide(direction.link(), message.sent()),
                        (first, next) -> first == Fate.DROP ? first : next);
            }
            var _ = fate.exceptionally(failure -> Fate.DELIVER).thenAccept(pending::settle);
        }

        @Override
        public void abandon() {
            pending.settle(Fate.DELIVER);
        }
    }

    private void decode(long ageNanos, FileOperation operation) throws IOException {
        long time = Math.max(0, clock.getAsLong() - ageNanos);
        assembler.fileChanged(time, operation);
    }

    private static byte[] copy(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(bytes.position(), copy);
        return copy;
    }

    private void add(int bytes, Step step) {
        if (!accepting) {
            step.abandon();
        } else if (free.addAndGet(-bytes - OVERHEAD) >= 0) {
            Long backdated = BACKDATED.get();
            long time = backdated == null ? clock.getAsLong() : backdated;
            queue.add(new Observed(time, journal.position(), bytes + OVERHEAD, step));
        } else {
            queue.add(new Observed(clock.getAsLong(), 0, 0, time -> end(time, OVERLOAD)));
            accepting = false;
            step.abandon();
        }
    }

    /** Returns whether so much awaits decoding that the clients must pause. If so, wakes the decoder. */
    boolean behind() {
        double queueUsage = 1 - (double) free.get() / capacity;
        boolean behind = accepting && Math.max(queueUsage, journal.usage()) >= HIGH_WATER_MARK;
        if (behind) {
            LockSupport.unpark(decoder);
        }
        return behind;
    }

    /** Waits until traffic is waiting for the decoder, or at most for the given time. */
    void awaitTraffic(Duration timeout) {
        decoder = Thread.currentThread();
        LockSupport.parkNanos(timeout.toNanos());
    }

    /** Decodes what is queued, and passes on the events. */
    void drain() {
        add(0, time -> {}); // reads the journal even if the links are silent
        for (Observed next = queue.poll(); next != null; next = queue.poll()) {
            free.addAndGet(next.size());
            try {
                if (!ended && !journal.readTo(next.journalPosition(), this::decode)) {
                    end(next.time(), OVERLOAD);
                }
                if (!ended) {
                    next.step().run(next.time());
                }
            } catch (IOException e) {
                end(next.time(), "a message or log record cannot be decoded: " + e.getMessage());
            } catch (RuntimeException | AssertionError | LinkageError | VirtualMachineError e) {
                end(next.time(), "decoding or checking failed: " + e);
            }
            if (ended) {
                next.step().abandon();
            }
        }
    }

    private void end(long time, String reason) {
        accepting = false;
        ended = true;
        assembler.end(time, reason);
    }
}
