package io.schism.docker.internal;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.MemoryControl.MemoryLimit;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.thread.RecurringTask;
import java.time.Duration;
import java.util.function.LongPredicate;

/**
 * Lowers a node's memory limit until the kernel OOM-kills it. The limit is lowered repeatedly, because memory usage
 * changes with every garbage collection. Thread-safe.
 */
public final class MemorySqueeze implements MemoryLimit {
    private static final int SEARCH_STEPS = 9;
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private final Limits limits;
    private final RecurringTask tightenTask;
    private long killCount;
    private boolean closed;

    private MemorySqueeze(Node node, Limits limits) {
        this.limits = limits;
        this.tightenTask = RecurringTask.start("memory limit of " + node, INTERVAL, round -> tightenIfAlive());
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
        void removeLimit();
    }

    /**
     * Lowers the limit once, and keeps lowering it in the background.
     *
     * @throws FaultException if the first attempt fails; the limit is then removed
     */
    public static MemorySqueeze start(Node node, Limits limits) {
        try {
            limits.tighten();
        } catch (FaultException e) {
            FaultException.rollBack(e, limits::removeLimit);
            throw e;
        }
        return new MemorySqueeze(node, limits);
    }

    /**
     * Binary-searches for the lowest limit that the kernel accepts, and leaves it in place.
     *
     * @param rejectedBytes a limit that the kernel rejects, in bytes
     * @param acceptedBytes a limit that the kernel accepts, in bytes
     * @param trySetLimit tries to set a limit and returns whether the kernel accepted it
     */
    public static void lower(long rejectedBytes, long acceptedBytes, LongPredicate trySetLimit) {
        long low = rejectedBytes;
        long high = acceptedBytes;
        for (int step = 0; step < SEARCH_STEPS; step++) {
            long middle = (low + high) / 2;
            if (trySetLimit.test(middle)) {
                high = middle;
            } else {
                low = middle;
            }
        }
    }

    private boolean tightenIfAlive() {
        boolean alive = limits.alive();
        if (alive) {
            limits.tighten();
        }
        return alive;
    }

    @Override
    public synchronized long kills() {
        if (!closed) {
            killCount = Math.max(killCount, limits.kills());
        }
        return killCount;
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        tightenTask.close();
        kills();
        limits.removeLimit();
        closed = true;
    }
}
