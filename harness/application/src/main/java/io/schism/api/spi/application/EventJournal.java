package io.schism.api.spi.application;

import io.schism.checkers.history.OperationJson;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node's events until the harness has fetched them. They are also written to a file, because a snapshot may
 * replace log entries just before all nodes are killed. The file is best effort: a disk fault must not stop the node
 * here, and the checker notices a missing entry. Thread-safe.
 */
public final class EventJournal implements Consumer<ReplicaEvent> {
    /** The name of the file. */
    public static final String FILE = "schism-events";

    private static final int MAX_PENDING_CHARS = 16 << 20;
    private static final int MAX_BATCH_CHARS = 500_000;
    private static final int REWRITE_AFTER_CHARS = 1 << 20;

    private final Path file;
    private final String incarnation = Long.toHexString(new SplittableRandom().nextLong());
    private final Deque<Line> pending = new ArrayDeque<>();
    private long sequence;
    private long pendingChars;
    private long fetchedChars;
    private boolean overflowed;

    /** Events as JSON values, and the cursor that acknowledges them. */
    record Batch(String cursor, List<?> events) {}

    private record Line(String id, String json) {
        /** Returns the line with a checksum. */
        String text() {
            CRC32 checksum = new CRC32();
            checksum.update((id + json).getBytes(StandardCharsets.UTF_8));
            return checksum.getValue() + " " + id + " " + json;
        }
    }

    /** Opens the journal in a directory that survives a restart, and recovers the intact events in it. */
    public EventJournal(Path directory) {
        file = directory.resolve(FILE);
        try {
            new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().forEach(this::recover);
        } catch (IOException ignored) {
            // This is the first start, or a disk fault.
        }
    }

    private void recover(String text) {
        String[] fields = text.split(" ", 3);
        if (fields.length == 3 && new Line(fields[1], fields[2]).text().equals(text)) {
            pending.add(new Line(fields[1], fields[2]));
            pendingChars += fields[2].length();
        }
    }

    @Override
    public synchronized void accept(ReplicaEvent event) {
        boolean full = pendingChars > MAX_PENDING_CHARS;
        if (!full) {
            add(event);
        } else if (!overflowed) {
            add(new ReplicaEvent.Unrecorded(
                    CommittedLog.START, "16 MB of events were not fetched in time; lower the rate"));
        }
        overflowed = full;
    }

    private void add(ReplicaEvent event) {
        Line line = new Line(incarnation + "-" + sequence++, OperationJson.text(event.toJson()));
        pending.add(line);
        pendingChars += line.json().length();
        try (FileOutputStream out = new FileOutputStream(file.toFile(), true)) {
            // The line break comes first, to end a line that a crash has torn.
            out.write(("\n" + line.text()).getBytes(StandardCharsets.UTF_8));
        } catch (IOException ignored) {
            // The event is still in memory.
        }
    }

    /** Makes the events so far survive a power failure. */
    synchronized void sync() {
        try (FileOutputStream out = new FileOutputStream(file.toFile(), true)) {
            out.getFD().sync();
        } catch (IOException ignored) {
            // The events are still in memory.
        }
    }

    /** Discards the events up to a cursor, if it is known, and returns the next ones. */
    synchronized Batch after(String cursor) {
        if (pending.stream().anyMatch(line -> line.id().equals(cursor))) {
            discardThrough(cursor);
        }
        List<@Nullable Object> events = new ArrayList<>();
        String last = cursor;
        long size = 0;
        for (Line line : pending) {
            if (size > MAX_BATCH_CHARS) {
                break;
            }
            events.add(OperationJson.readValue(line.json()));
            size += line.json().length();
            last = line.id();
        }
        return new Batch(last, events);
    }

    private void discardThrough(String cursor) {
        Line fetched;
        do {
            fetched = pending.remove();
            pendingChars -= fetched.json().length();
            fetchedChars += fetched.json().length();
        } while (!fetched.id().equals(cursor));
        if (fetchedChars > REWRITE_AFTER_CHARS + pendingChars) {
            fetchedChars = 0;
            try {
                Path shorter = Files.write(
                        file.resolveSibling(FILE + ".new"),
                        pending.stream().map(Line::text).toList());
                Files.move(shorter, file, StandardCopyOption.ATOMIC_MOVE);
                sync();
            } catch (IOException ignored) {
                // The longer file has the same events.
            }
        }
    }
}
