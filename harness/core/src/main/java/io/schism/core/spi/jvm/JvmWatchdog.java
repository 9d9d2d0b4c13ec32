package io.schism.core.spi.jvm;

import io.schism.api.environment.InternalFailure;
import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.Polling;
import java.lang.Thread.UncaughtExceptionHandler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Stops a run if the heap is nearly full or a thread has died of an {@link Error}. The run can then still heal its
 * faults, remove its nodes and check the recorded history. Thread-safe.
 */
public final class JvmWatchdog implements UncaughtExceptionHandler, AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int RESERVE_BYTES = 2 << 20;

    private final Runnable stop;
    private final @Nullable UncaughtExceptionHandler previous = Thread.getDefaultUncaughtExceptionHandler();
    /** A block of memory that is released when a thread dies, to leave room for the teardown. */
    private final AtomicReference<byte @Nullable []> reserve = new AtomicReference<>(new byte[RESERVE_BYTES]);

    private final AtomicReference<@Nullable Death> death = new AtomicReference<>();
    private volatile boolean heapNearlyFull;
    private volatile boolean closed;

    private record Death(String thread, Throwable error, long nanoTime) {}

    private JvmWatchdog(Runnable stop) {
        this.stop = stop;
    }

    /**
     * Starts a watchdog that runs until it is closed.
     *
     * @param nearlyFull whether the workload must stop for lack of memory; polled
     * @param stop ends the current phase of the run; called from any thread
     */
    public static JvmWatchdog start(BooleanSupplier nearlyFull, Runnable stop) {
        JvmWatchdog watchdog = new JvmWatchdog(stop);
        Thread.setDefaultUncaughtExceptionHandler(watchdog);
        DaemonThread.start("schism-heap", () -> watchdog.poll(nearlyFull));
        return watchdog;
    }

    private void poll(BooleanSupplier nearlyFull) {
        while (Polling.sleep(POLL_INTERVAL) && !closed) {
            if (nearlyFull.getAsBoolean()) {
                heapNearlyFull = true;
                stop.run();
                return;
            }
        }
    }

    @Override
    public void uncaughtException(Thread thread, Throwable thrown) {
        if (!closed && (thrown instanceof Error || Linkage.caused(thrown))) {
            reserve.set(null);
            death.compareAndSet(null, new Death(thread.getName(), thrown, System.nanoTime()));
            stop.run();
        }
        if (previous != null) {
            previous.uncaughtException(thread, thrown);
        } else {
            thrown.printStackTrace(); // as the JVM does without a handler
        }
    }

    /**
     * Returns whether a harness thread has died of an {@link Error}. That thread may have run a network proxy, so the
     * cluster must not be tested any further.
     */
    public boolean threadDied() {
        return death.get() != null;
    }

    /** Returns the failure of the first thread that died, if any. */
    public Optional<InternalFailure> failure() {
        return Optional.ofNullable(death.get())
                .map(first -> new InternalFailure(
                        "harness thread " + first.thread() + " died: "
                                + Heap.exhaustion(first.error()).orElseGet(() -> Linkage.describe(first.error())),
                        first.nanoTime()));
    }

    /**
     * Returns a message with a hint if the run was stopped because the heap was nearly full.
     *
     * @param buffering the checkers for which the whole history is kept in memory
     */
    public Optional<String> memoryShortage(List<String> buffering) {
        String cause = buffering.isEmpty()
                ? ""
                : " (the whole history is kept in memory for " + String.join(" and ", buffering) + ")";
        return heapNearlyFull
                ? Optional.of("the run was stopped early because " + Heap.describe("is nearly full" + cause)
                        + ", or use shorter runs with --repeat")
                : Optional.empty();
    }

    @Override
    public void close() {
        closed = true;
        reserve.set(null);
        // A concurrent run may have installed its own uncaught-exception handler since. In that case this watchdog
        // stays in the handler chain and only delegates to the previous handler.
        if (equals(Thread.getDefaultUncaughtExceptionHandler())) {
            Thread.setDefaultUncaughtExceptionHandler(previous);
        }
    }
}
