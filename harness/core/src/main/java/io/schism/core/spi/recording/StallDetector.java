package io.schism.core.spi.recording;

import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.Polling;
import java.time.Duration;

/**
 * Detects stalls of this process with the method of jHiccup: a thread reads the clock at short intervals and reports
 * long gaps between readings. Thread-safe.
 *
 * @see io.schism.checkers.spi.history.FaultPeriod#stallsHarness
 */
public final class StallDetector implements AutoCloseable {
    /**
     * The shortest gap that counts as a stall, equal to a typical election timeout. Shorter gaps are normal on a busy
     * machine, and the checkers allow for them.
     */
    static final Duration THRESHOLD = Duration.ofSeconds(1);

    private static final Duration INTERVAL = Duration.ofMillis(50);

    private final EventStream events;
    private long last;
    private boolean closed;

    /** A stall has ended at {@code time}. */
    public record Stalled(long since, long time) implements RunEvent {}

    public StallDetector(EventStream events) {
        this.events = events;
        this.last = events.nanos();
    }

    /** Returns a detector whose thread calls {@link #tick} until it is closed. */
    public static StallDetector start(EventStream events) {
        StallDetector detector = new StallDetector(events);
        DaemonThread.start("schism-stall-detector", () -> {
            boolean open = true;
            while (open) {
                open = Polling.sleep(INTERVAL) && detector.tick();
            }
        });
        return detector;
    }

    /** Reads the clock and reports the gap since the last reading if it is a stall. Returns false once closed. */
    public synchronized boolean tick() {
        if (closed) {
            return false;
        }
        long from = last;
        last = events.nanos();
        if (last - from >= THRESHOLD.toNanos()) {
            events.publish(new Stalled(from, last));
        }
        return true;
    }

    /**
     * Reads the clock one last time, to report a stall since the previous reading, and stops the detector. Idempotent.
     */
    @Override
    public synchronized void close() {
        tick();
        closed = true;
    }
}
