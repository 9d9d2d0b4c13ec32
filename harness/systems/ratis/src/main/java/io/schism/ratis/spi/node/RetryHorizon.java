package io.schism.ratis.spi.node;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tracks the log index up to which this server's retry cache may lack writes, because they expired or came in a
 * snapshot ({@code ratis-retry-applied-twice}). A later write that is retried here must not be applied again.
 * Thread-safe.
 */
final class RetryHorizon {
    /** How long the retry cache keeps a write. */
    static final Duration EXPIRY = Duration.ofSeconds(20);

    /** How long a write is relied on after it was applied. A leader's cache entry dates from the request. */
    private static final long TRUSTED_NANOS = EXPIRY.toNanos() / 4;

    private static final long RESOLUTION_NANOS = Duration.ofMillis(100).toNanos();

    private final Deque<Batch> recent = new ArrayDeque<>();
    private long horizon = -1;

    /** The writes up to an index, none of which was applied before a {@link System#nanoTime}. */
    private record Batch(long sinceNanos, long index) {}

    synchronized void applied(long index, long nanos) {
        boolean continues = !recent.isEmpty() && nanos - recent.getLast().sinceNanos() < RESOLUTION_NANOS;
        recent.addLast(new Batch(continues ? recent.removeLast().sinceNanos() : nanos, index));
        expire(nanos);
    }

    synchronized void loadedSnapshot(long index) {
        horizon = Math.max(horizon, index);
    }

    /** Returns whether the cache has every write that was applied after an index. */
    synchronized boolean covers(long index, long nanos) {
        expire(nanos);
        return horizon <= index;
    }

    private void expire(long nanos) {
        while (!recent.isEmpty() && nanos - recent.getFirst().sinceNanos() > TRUSTED_NANOS) {
            horizon = Math.max(horizon, recent.removeFirst().index());
        }
    }
}
