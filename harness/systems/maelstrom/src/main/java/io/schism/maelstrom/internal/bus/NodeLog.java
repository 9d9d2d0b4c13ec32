package io.schism.maelstrom.internal.bus;

import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LineSplitter;
import io.schism.base.spi.thread.DaemonThread;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Consumer;

/**
 * Captures the standard error of one node process. Appends it to a size-limited file and keeps the tail in memory.
 * Thread-safe.
 */
final class NodeLog {

    private static final int TAIL_CHARS = 32_000;

    private final Path file;
    private final Consumer<String> listener;
    private final StringBuilder tail = new StringBuilder();
    private final Thread reader;

    /** Starts capturing. {@code listener} is called for every line and must not block. */
    NodeLog(String node, Process process, Path file, Consumer<String> listener) {
        this.file = file;
        this.listener = listener;
        this.reader = DaemonThread.start("schism-logs-" + node, () -> read(process));
    }

    private void read(Process process) {
        try (Reader stderr = new InputStreamReader(process.getErrorStream(), StandardCharsets.UTF_8);
                Writer writer = Files.newBufferedWriter(
                        file, StandardCharsets.UTF_8, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            long remaining = InputLimit.NODE_LOG.longValue() - Files.size(file);
            LineSplitter lines = new LineSplitter(InputLimit.NODE_LOG_LINE.value());
            for (String piece = LineSplitter.nextPiece(stderr); piece != null; piece = LineSplitter.nextPiece(stderr)) {
                appendToTail(piece);
                if (remaining > 0) {
                    remaining -= piece.length();
                    writer.write(piece);
                    writer.write(
                            remaining > 0 ? "" : "\n… truncated: " + InputLimit.NODE_LOG.exceededBy("the log") + "\n");
                    writer.flush();
                }
                lines.append(piece, (line, number, end) -> listener.accept(line));
            }
        } catch (IOException killed) {
            // The stream closes when the process dies. A full disk loses the log but must not fail the run.
        }
    }

    private synchronized void appendToTail(String piece) {
        tail.append(piece);
        if (tail.length() > 2 * TAIL_CHARS) {
            tail.delete(0, tail.length() - TAIL_CHARS);
        }
    }

    /** Returns the most recent lines. */
    synchronized List<String> lines() {
        return tail.toString().lines().toList();
    }

    /** Waits up to one second for the remaining output of an exited process. */
    void awaitEnd() {
        try {
            reader.join(1_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
