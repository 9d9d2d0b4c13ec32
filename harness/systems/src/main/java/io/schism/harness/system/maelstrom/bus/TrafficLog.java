package io.schism.harness.system.maelstrom.bus;

import java.io.BufferedWriter;
import java.io.IOException;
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
    private static final long MOST_BYTES = 100_000_000;

    /** Maximum number of messages buffered before the history starts. Further messages are counted but not logged. */
    private static final int MOST_EARLY = 50_000;

    private final LongAdder betweenNodes = new LongAdder();
    private final Map<String, LongAdder> sentBy = new ConcurrentHashMap<>();
    private final LongAdder lost = new LongAdder();
    private final List<Entry> early = new ArrayList<>();
    private @Nullable BufferedWriter file;
    private volatile @Nullable Long zero;
    private long bytes;

    /** Opens the log file. Until then, messages are only counted. */
    synchronized void open(Path path) throws IOException {
        file = Files.newBufferedWriter(path, StandardCharsets.UTF_8);
    }

    /** Returns the number of messages sent between nodes, or between nodes and services. */
    long betweenNodes() {
        return betweenNodes.sum();
    }

    /** Returns the number of messages that were not delivered. */
    long lost() {
        return lost.sum();
    }

    void sentBetweenNodes(String origin) {
        betweenNodes.increment();
        sentBy.computeIfAbsent(origin, node -> new LongAdder()).increment();
    }

    /** Returns the number of messages that a node has sent to nodes and services. */
    long sentBy(String node) {
        LongAdder sent = sentBy.get(node);
        return sent == null ? 0 : sent.sum();
    }

    /** Aligns timestamps with the history, whose clock currently reads {@code nanos}, and writes buffered messages. */
    synchronized void begin(long nanos) {
        zero = System.nanoTime() - nanos;
        early.forEach(this::write);
        early.clear();
    }

    void arrived(Envelope message) {
        write(new Entry(message, System.nanoTime(), ""));
    }

    /**
     * Logs a lost message with its reason: {@code cut} (network fault), {@code down} or {@code nobody} (no recipient).
     */
    void lost(Envelope message, String why) {
        lost.increment();
        write(new Entry(message, 0, why));
    }

    /** A message with its arrival time, or the reason why it was lost. */
    private record Entry(Envelope message, long arrived, String lost) {
        String line(long zero) {
            return "{\"id\":" + message.id() + ",\"sent\":" + (message.sent() - zero)
                    + (lost.isEmpty() ? ",\"arrived\":" + (arrived - zero) : ",\"lost\":\"" + lost + "\"")
                    + ",\"from\":\"" + message.origin() + "\",\"src\":" + Envelope.quoted(message.src()) + ",\"dest\":"
                    + Envelope.quoted(message.dest()) + ",\"body\":" + message.body() + "}\n";
        }
    }

    private void write(Entry entry) {
        Long begun = zero;
        if (begun == null) {
            keep(entry);
            return;
        }
        String line = entry.line(begun); // format outside the lock, which every bus thread contends for
        synchronized (this) {
            if (file == null) {
                return;
            }
            try {
                file.write(line);
                bytes += line.length();
                if (bytes > MOST_BYTES) {
                    close();
                }
            } catch (IOException full) {
                // Stop logging instead of failing the run. The counters remain correct.
                file = null;
            }
        }
    }

    private synchronized void keep(Entry entry) {
        if (zero != null) {
            write(entry);
        } else if (file != null && early.size() < MOST_EARLY) {
            early.add(entry);
        }
    }

    @Override
    public synchronized void close() {
        if (zero == null) {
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
