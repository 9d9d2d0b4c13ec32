package io.schism.core.spi.engine;

import io.schism.base.spi.thread.DaemonThread;
import io.schism.results.spi.store.HistoryFiles;
import io.schism.results.spi.store.HistoryFiles.Segment;
import io.schism.results.spi.store.RunStoreException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Splits a long history into segments. A thread of its own compresses complete segments and, if they exceed the disk
 * budget, deletes the oldest that are no longer needed, and then the oldest that are only wanted. Thread-safe.
 */
public final class Segments {
    private static final long MAX_PLAIN_BYTES = 64_000_000;
    private static final long MAX_SEGMENT_BYTES = 16_000_000;

    /** A history takes about five times as much memory as disk space, and should fill at most a quarter of the heap. */
    private static final int HEAP_BYTES_PER_PLAIN_BYTE = 20;

    private static final long CLOSE_SECONDS = 60;

    private final HistoryFiles files;
    private final long plainBytes;
    private final long budget;
    private final Retention retention;
    private final ExecutorService compressor = Executors.newSingleThreadExecutor(DaemonThread.named("schism-segments"));
    /** Maps the first index of each deleted segment to its last, exclusive. */
    private final NavigableMap<Long, Long> deleted = new ConcurrentSkipListMap<>();

    private volatile long from;
    private volatile @Nullable String problem;

    /** Decides which segments may be deleted. Called on the compressing thread. */
    @FunctionalInterface
    public interface Retention {
        /** Returns whether the operations from the first index, inclusive, to the second are still needed. */
        boolean needs(long from, long to);

        /** Returns whether these operations should be deleted only if deleting all others is not enough. */
        default boolean wants(long from, long to) {
            return false;
        }
    }

    /**
     * Creates the policy for one history.
     *
     * @param budget the bytes that the history may take on disk
     */
    public Segments(HistoryFiles files, long budget, Retention retention) {
        this.files = files;
        this.budget = budget;
        this.retention = retention;
        this.plainBytes = Math.min(
                Math.min(MAX_PLAIN_BYTES, budget / 4), Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_PLAIN_BYTE);
    }

    HistoryFiles files() {
        return files;
    }

    /** Returns whether the newest segment, which has the given size, should be completed. */
    boolean isFull(long bytes) {
        return bytes >= (from == 0 ? plainBytes : segmentBytes());
    }

    private long segmentBytes() {
        return Math.min(MAX_SEGMENT_BYTES, plainBytes);
    }

    /**
     * Completes the newest segment, which must be closed, and returns the next one, which starts at the given index.
     */
    OutputStream roll(long next) throws IOException {
        OutputStream stream = files.roll(from, next);
        from = next;
        if (!compressor.isShutdown()) {
            compressor.execute(this::tidy);
        }
        return stream;
    }

    private void tidy() {
        try {
            for (Segment segment : complete()) {
                if (!segment.compressed()) {
                    files.compress(segment);
                }
            }
            deleteOverBudget();
        } catch (IOException | RunStoreException e) {
            problem = "segments of the history could not be compressed or deleted: " + e.getMessage();
        }
    }

    private void deleteOverBudget() throws IOException {
        List<Segment> segments = complete();
        long bytes = segmentBytes(); // room for the segment that is being written
        for (Segment segment : segments) {
            bytes += Files.size(segment.file());
        }
        List<Segment> unwanted = new ArrayList<>();
        List<Segment> wanted = new ArrayList<>();
        for (Segment segment : segments) {
            if (!retention.needs(segment.from(), segment.to())) {
                (retention.wants(segment.from(), segment.to()) ? wanted : unwanted).add(segment);
            }
        }
        for (Segment segment : Stream.concat(unwanted.stream(), wanted.stream()).toList()) {
            if (bytes > budget) {
                bytes -= Files.size(segment.file());
                files.delete(segment);
                deleted.put(segment.from(), segment.to());
            }
        }
    }

    /** Returns whether the segment with this index has been deleted. */
    boolean deleted(long index) {
        Map.Entry<Long, Long> segment = deleted.floorEntry(index);
        return segment != null && index < segment.getValue();
    }

    private List<Segment> complete() {
        return files.segments().stream()
                .filter(segment -> segment.to() != Long.MAX_VALUE)
                .toList();
    }

    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    /** Waits for the compression that is in progress. Idempotent. */
    void close() {
        compressor.shutdown();
        try {
            if (!compressor.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                problem = "compressing the history did not finish within " + CLOSE_SECONDS + " s";
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
