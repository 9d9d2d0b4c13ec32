package io.schism.maelstrom.internal.bus;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts messages, and writes each one to {@code messages.jsonl} once it is delivered or lost. Timestamps are
 * nanoseconds since the start of the history. Earlier messages have negative timestamps and are buffered until the
 * history starts. Thread-safe.
 */
final class TrafficLog implements AutoCloseable {
    /** Size limit of the file, so that it cannot fill the disk. */
    private static final long MAX_FILE_BYTES = 100_000_000;

    /** Maximum number of messages buffered before the history starts. Further messages are counted but not logged. */
    private static final int MAX_BUFFERED_MESSAGES = 50_000;

    private final LongAdder interNodeMessages = new LongAdder();
    private final Map<String, LongAdder> sentBy = new ConcurrentHashMap<>();
    private final LongAdder lost = new LongAdder();
    private final List<Entry> buffered = new ArrayList<>();
    private @Nullable BufferedWriter file;
    private volatile @Nullable Long originNanos;
    private long bytes;

    /** Opens the log file. Until then, messages are only counted. */
    synchronized void open(Path path) throws IOException {
        // Unlike Files.newBufferedWriter, this does not fail at half a surrogate pair.
        file = new BufferedWriter(new OutputStreamWriter(Files.newOutputStream(path), StandardCharsets.UTF_8));
    }

    /** Returns the number of messages sent between nodes, or between nodes and services. */
    long interNodeMessages() {
        return interNodeMessages.sum();
    }

    /** Returns the number of messages that were not delivered. */
    long lost() {
        return lost.sum();
    }

    void sentBetweenNodes(String origin) {
        interNodeMessages.increment();
        sentBy.computeIfAbsent(origin, node -> new LongAdder()).increment();
    }

    /** Returns the number of messages that a node has sent to nodes and services. */
    long sentBy(String node) {
        LongAdder sent = sentBy.get(node);
        return sent == null ? 0 : sent.sum();
    }

    /** Aligns timestamps with the history, whose clock currently reads {@code nanos}, and writes buffered messages. */
    synchronized void begin(long nanos) {
        originNanos = System.nanoTime() - nanos;
        buffered.forEach(this::write);
        buffered.clear();
    }

    void arrived(Envelope message) {
        write(new Entry(message, System.nanoTime(), ""));
    }

    /**
     * Logs a lost message with its reason: {@code cut} (network fault), {@code down} (the destination node is not
     * running) or {@code nobody} (no such recipient).
     */
    void lost(Envelope message, String reason) {
        lost.increment();
        write(new Entry(message, 0, reason));
    }

    /** A message with its arrival time, or the reason why it was lost. */
    private record Entry(Envelope message, long arrived, String lost) {
        String line(long originNanos) {
            return "{\"id\":" + message.id() + ",\"sent\":" + (message.sent() - originNanos)
                    + (lost.isEmpty() ? ",\"arrived\":" + (arrived - originNanos) : ",\"lost\":\"" + lost + "\"")
                    + ",\"from\":\"" + message.origin() + "\",\"src\":" + Envelope.quoted(message.src()) + ",\"dest\":"
                    + Envelope.quoted(message.dest()) + ",\"body\":" + message.body() + "}\n";
        }
    }

    private void write(Entry entry) {
        Long origin = originNanos;
        if (origin == null) {
            buffer(entry);
            return;
        }
        String line = entry.line(origin); // format outside the lock, which every bus thread contends for
        synchronized (this) {
            if (file == null) {
                return;
            }
            try {
                file.write(line);
                bytes += line.length();
                if (bytes > MAX_FILE_BYTES) {
                    close();
                }
            } catch (IOException full) {
                // Stop logging instead of failing the run. The counters remain correct.
                file = null;
            }
        }
    }

    private synchronized void buffer(Entry entry) {
        if (originNanos != null) {
            write(entry);
        } else if (file != null && buffered.size() < MAX_BUFFERED_MESSAGES) {
            buffered.add(entry);
        }
    }

    @Override
    public synchronized void close() {
        if (originNanos == null) {
            begin(0); // the cluster never became ready; the buffered messages may show why
        }
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException full) {
            // Losing the message log must not fail the run.
        } finally {
            file = null;
        }
    }
}
