package io.schism.lockstep.spi.process;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A real thread that runs one {@link Strand} at a time, from its beginning to its end. */
final class Carrier extends Thread {
    /** Published by {@link #hasTurn}. */
    @Nullable Strand strand;

    /** Null if it ends with its first strand. */
    private final @Nullable CarrierPool pool;

    private volatile boolean hasTurn;

    /** Without a pool, it serves a single strand, and inherits the thread-local values that the caller passes on. */
    Carrier(@Nullable CarrierPool pool) {
        super(null, null, "schism-node", 0, pool == null);
        this.pool = pool;
        setDaemon(true);
    }

    /** Returns the stacks of the strands that have begun, whether or not the process is idle. */
    static Map<Strand, List<StackTraceElement>> stacksOf(VirtualProcess process) {
        Map<Strand, List<StackTraceElement>> stacks = new HashMap<>();
        getAllStackTraces().forEach((thread, frames) -> {
            Strand strand = thread instanceof Carrier carrier ? carrier.strand : null;
            if (strand != null && strand.process.equals(process)) {
                stacks.put(strand, List.of(frames));
            }
        });
        return stacks;
    }

    /** Returns the innermost frame outside the JDK of a strand that has the turn and does not pass it on. */
    static Optional<StackTraceElement> locate(VirtualProcess process) {
        return stacksOf(process).values().stream()
                .flatMap(frames -> frames.stream()
                        .filter(frame -> frame.getModuleName() == null)
                        .limit(1))
                .filter(frame -> !frame.getClassName().equals(Carrier.class.getName()))
                .findFirst();
    }

    /** Gives the turn to a strand on this thread. Null ends the thread, which must be idle. */
    void resume(@Nullable Strand next) {
        strand = next;
        hasTurn = true;
        LockSupport.unpark(this);
    }

    /** The JDK knows only the carrier, as when it cancels a task or restores an interrupt, but it means the strand. */
    @Override
    public void interrupt() {
        Strand caller = Strand.current();
        Strand target = strand;
        if (caller != null && target != null && target.process.equals(caller.process)) {
            target.interrupted = true;
        } else {
            super.interrupt();
        }
    }

    void awaitTurn() {
        while (!hasTurn) {
            LockSupport.park();
            var _ = Thread.interrupted();
        }
        hasTurn = false;
    }

    @Override
    public void run() {
        for (awaitTurn(); strand != null; awaitTurn()) {
            VirtualProcess process = strand.process;
            try {
                runStrands(strand);
            } catch (RuntimeException | Error e) {
                // Otherwise the turn would be lost, and the engine would wait for it.
                process.abort(e);
                process.passTurn(null);
                return;
            }
            if (pool == null) {
                return;
            }
        }
    }

    private void runStrands(Strand first) {
        setContextClassLoader(first.process.loader);
        Strand next = first.run(this);
        // A strand that has not begun needs no switch of threads.
        while (pool != null && next != null && next.takesAnyCarrier()) {
            strand = next;
            next = next.run(this);
        }
        strand = null;
        if (pool != null) {
            pool.release(this);
        }
        first.process.passTurn(next);
    }
}
