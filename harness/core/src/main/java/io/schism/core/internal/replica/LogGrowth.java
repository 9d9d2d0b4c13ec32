package io.schism.core.internal.replica;

import io.schism.results.spi.logs.LogTimes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Polls the size of a node's log, and records its {@link LogTimes}. Not thread-safe. */
final class LogGrowth implements AutoCloseable {
    private final Path log;
    private final Supplier<Instant> clock;
    private @Nullable LogTimes times;
    private long size;

    /** A time at which the log was no longer than {@link #size}. What precedes the first poll may be of any age. */
    private Instant unchangedAt = Instant.EPOCH;

    LogGrowth(Path log, Supplier<Instant> clock) {
        this.log = log;
        this.clock = clock;
    }

    void poll() {
        Instant before = clock.get();
        long current = log.toFile().length();
        if (current > size) {
            try {
                LogTimes open = times == null ? LogTimes.appendingTo(log) : times;
                times = open;
                open.grew(current, unchangedAt, clock.get());
            } catch (IOException e) {
                return; // the next poll covers these lines too
            }
            size = current;
        }
        unchangedAt = before;
    }

    @Override
    public void close() {
        try {
            if (times != null) {
                times.close();
            }
        } catch (IOException e) {
            return; // every line was flushed
        }
    }
}
