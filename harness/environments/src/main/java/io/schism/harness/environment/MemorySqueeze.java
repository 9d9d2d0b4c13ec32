package io.schism.harness.environment;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.Recurring;
import io.schism.nemesis.target.MemoryControl.Squeezed;
import io.schism.nemesis.target.Node;
import java.time.Duration;
import java.util.function.LongPredicate;

/**
 * Lowers a node's memory limit until the kernel OOM-kills it. The limit is lowered repeatedly, because memory usage
 * changes with every garbage collection. Thread-safe.
 */
public final class MemorySqueeze implements Squeezed {
    private static final int STEPS = 9;
    private static final Duration BETWEEN = Duration.ofMillis(100);

    private final Limits limits;
    private final Recurring tightening;
    private long seen;
    private boolean over;

    private MemorySqueeze(Node node, Limits limits) {
        this.limits = limits;
        this.tightening = Recurring.start("memory limit of " + node, BETWEEN, round -> tightened());
    }

    /** Controls the memory limit of one node. Methods throw {@link FaultException} on failure. */
    public interface Limits {
        /** Lowers the limit as far as the kernel currently allows. */
        void tighten();

        /** Returns whether the node's process is alive. */
        boolean alive();

        /** Returns how many times the node has been OOM-killed since the fault began. */
        long kills();

        /** Removes the limit. */
        void free();
    }

    /**
     * Lowers the limit once, and keeps lowering it in the background.
     *
     * @throws FaultException if the first attempt fails; the limit is then removed
     */
    public static MemorySqueeze begin(Node node, Limits limits) {
        try {
            limits.tighten();
        } catch (FaultException e) {
            FaultException.undo(e, limits::free);
            throw e;
        }
        return new MemorySqueeze(node, limits);
    }

    /**
     * Binary-searches for the lowest limit that the kernel accepts, and leaves it in place.
     *
     * @param refused a limit that the kernel rejects, in bytes
     * @param accepted a limit that the kernel accepts, in bytes
     * @param limit tries to set a limit and returns whether the kernel accepted it
     */
    public static void lower(long refused, long accepted, LongPredicate limit) {
        long low = refused;
        long high = accepted;
        for (int step = 0; step < STEPS; step++) {
            long between = (low + high) / 2;
            if (limit.test(between)) {
                high = between;
            } else {
                low = between;
            }
        }
    }

    private boolean tightened() {
        boolean alive = limits.alive();
        if (alive) {
            limits.tighten();
        }
        return alive;
    }

    @Override
    public synchronized long kills() {
        if (!over) {
            seen = Math.max(seen, limits.kills());
        }
        return seen;
    }

    @Override
    public synchronized void close() {
        if (over) {
            return;
        }
        tightening.close();
        kills();
        limits.free();
        over = true;
    }
}
