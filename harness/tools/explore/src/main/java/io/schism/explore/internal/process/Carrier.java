package io.schism.explore.internal.process;

import java.util.Arrays;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A pooled thread that runs one {@link Strand} at a time, from its beginning to its end. */
final class Carrier extends Thread {
    /** Each engine thread has its own pool, whose threads inherit the processor that it is pinned to. */
    static final ThreadLocal<Deque<Carrier>> POOL = ThreadLocal.withInitial(ConcurrentLinkedDeque::new);

    private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Published by {@link #hasTurn}. */
    @Nullable Strand strand;

    private final Deque<Carrier> pool;
    private volatile boolean hasTurn;

    private Carrier(Deque<Carrier> pool) {
        super(null, null, "schism-node", 0, false);
        this.pool = pool;
        setDaemon(true);
    }

    static Carrier idleIn(Deque<Carrier> pool) {
        Carrier carrier = pool.pollFirst();
        if (carrier == null) {
            carrier = new Carrier(pool);
            carrier.start();
        }
        return carrier;
    }

    /** Returns the innermost frame outside the JDK of a strand that has the turn and does not pass it on. */
    static Optional<StackTraceElement> locate(VirtualProcess process) {
        return getAllStackTraces().entrySet().stream()
                .filter(thread -> thread.getKey() instanceof Carrier carrier
                        && carrier.strand != null
                        && carrier.strand.process.equals(process))
                .flatMap(thread -> Arrays.stream(thread.getValue())
                        .filter(frame -> frame.getModuleName() == null)
                        .limit(1))
                .filter(frame -> !frame.getClassName().equals(Carrier.class.getName()))
                .findFirst();
    }

    void resume(Strand next) {
        strand = next;
        hasTurn = true;
        LockSupport.unpark(this);
    }

    void awaitTurn() {
        while (!hasTurn) {
            LockSupport.park();
            var unused = Thread.interrupted();
        }
        hasTurn = false;
    }

    @Override
    public void run() {
        while (awaitStrand()) {
            Strand first = Strand.require();
            setContextClassLoader(first.process.loader);
            Strand next = first.run(this);
            // A strand that has not begun needs no switch of threads.
            while (next != null && !next.begun()) {
                strand = next;
                next = next.run(this);
            }
            strand = null;
            setContextClassLoader(null);
            pool.addFirst(this);
            first.process.passTurn(next);
        }
    }

    /** Returns false if this carrier has not been needed for a while, and has left the pool. */
    private boolean awaitStrand() {
        long start = System.nanoTime();
        while (!hasTurn && System.nanoTime() - start < KEEP_ALIVE_NANOS) {
            LockSupport.parkNanos(KEEP_ALIVE_NANOS);
        }
        if (!hasTurn && pool.remove(this)) {
            return false;
        }
        awaitTurn();
        return true;
    }
}
