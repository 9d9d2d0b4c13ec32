package io.schism.results.spi.logs;

import io.schism.base.spi.text.Texts;
import io.schism.results.spi.logs.LogTimes.Growth;
import io.schism.results.spi.logtext.LogFile;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.logtext.LogLine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Streams one log file into a {@link Selection}, placing each line on the run's clock. A line keeps its own timestamp
 * if that lies in the interval in which the {@linkplain LogTimes log grew}, and is otherwise moved into that interval.
 * Single-use.
 */
final class LogReader {
    /** Longer lines are truncated, so that a log without line breaks cannot fill the heap. */
    private static final int MAX_LINE_BYTES = 16_384;

    private static final int MAX_MEMBER_IDS = 1_000;
    private static final Pattern CONTINUATION = Pattern.compile(
            "\\s|$|Caused by: |goroutine \\d|created by |[\\w.$]+(Exception|Error)\\b|[\\w./@*()-]+\\(.*\\)$");

    private final LogFormat format;
    private final long origin;
    private final Selection selection;
    private final Set<String> memberIds = new HashSet<>();
    private long lines;
    private long skew;
    private @Nullable LogEntry pending;

    /** Creates a reader for a run that started at {@code origin}, in microseconds since the epoch. */
    LogReader(LogFormat format, long origin, Selection selection) {
        this.format = format;
        this.origin = origin;
        this.selection = selection;
    }

    void read(Path file) throws IOException {
        try {
            forEachLine(file, this::accept);
        } finally {
            flush();
        }
    }

    /** Passes on each line of a log, with the interval in which it was written if that is recorded. */
    static void forEachLine(Path file, BiConsumer<String, Optional<Growth>> sink) throws IOException {
        try (LogTimes.Cursor times = new LogTimes.Cursor(file)) {
            LogFile.forEachLine(file, MAX_LINE_BYTES, (line, number, end) -> sink.accept(line, times.reaching(end)));
        }
    }

    /** Returns the number of lines read. */
    long lines() {
        return lines;
    }

    /** Returns the IDs under which the node logged. It gets a new one whenever it rejoins the cluster. */
    Set<String> memberIds() {
        return memberIds;
    }

    private void accept(String raw, Optional<Growth> growth) {
        lines++;
        if (memberIds.size() < MAX_MEMBER_IDS) {
            format.localMemberId(raw).ifPresent(memberIds::add);
        }
        if (growth.isPresent() && selection.isOutOfReach(growth.get().to() - origin)) {
            flush(); // most lines of a long run end here, without the cost of parsing them
            return;
        }
        String text = Texts.withoutColors(raw).replace("\r", "");
        LogLine line = format.parseLine(text);
        LogEntry previous = pending;
        if (previous != null
                && line.timestamp().isEmpty()
                && CONTINUATION.matcher(text).lookingAt()
                && growth.map(when -> when.from() - origin <= previous.time() + 1_000_000)
                        .orElse(true)) {
            pending = previous.continuedBy(text);
            return;
        }
        flush();
        Optional<Long> stated = line.timestamp().map(instant -> LogTimes.micros(instant) - origin);
        Optional<Long> estimate = stated.or(() -> Optional.ofNullable(previous).map(LogEntry::time));
        Optional<Long> time = growth.map(when -> place(estimate.orElse(Long.MAX_VALUE), stated.isPresent(), when))
                .or(() -> estimate);
        time.ifPresent(
                at -> pending = new LogEntry(at, lines, 1, line.level(), line.message(), stated.orElse(at) - at));
    }

    /** Returns the time in the interval that agrees best with the estimate and with the skew of the previous lines. */
    private long place(long estimate, boolean isTimestamp, Growth when) {
        long nearest = clamp(estimate, when);
        if (!isTimestamp) {
            return nearest;
        }
        long time = Math.abs(nearest - estimate) < LogEntry.MIN_SKEW ? nearest : clamp(estimate - skew, when);
        skew = estimate - time;
        return time;
    }

    private long clamp(long time, Growth when) {
        return Math.max(when.from() - origin, Math.min(time, when.to() - origin));
    }

    private void flush() {
        if (pending != null) {
            selection.offer(pending);
            pending = null;
        }
    }
}
