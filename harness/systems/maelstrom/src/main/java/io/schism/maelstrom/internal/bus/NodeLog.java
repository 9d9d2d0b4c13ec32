package io.schism.maelstrom.internal.bus;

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
    /** Size limit of the file, so that a node that logs every message of a message storm cannot fill the disk. */
    private static final long MAX_FILE_BYTES = 50_000_000;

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
            long remaining = MAX_FILE_BYTES - Files.size(file);
            char[] buffer = new char[8192];
            StringBuilder line = new StringBuilder();
            for (int read = stderr.read(buffer); read >= 0; read = stderr.read(buffer)) {
                appendToTail(buffer, read);
                if (remaining > 0) {
                    remaining -= read;
                    writer.write(buffer, 0, read);
                    writer.write(remaining > 0 ? "" : "\n… truncated: the log reached its size limit\n");
                    writer.flush();
                }
                emitLines(line.append(buffer, 0, read));
            }
        } catch (IOException killed) {
            // The stream closes when the process dies. A full disk loses the log but must not fail the run.
        }
    }

    private void emitLines(StringBuilder line) {
        for (int end = line.indexOf("\n"); end >= 0; end = line.indexOf("\n")) {
            listener.accept(line.substring(0, end));
            line.delete(0, end + 1);
        }
    }

    private synchronized void appendToTail(char[] buffer, int length) {
        tail.append(buffer, 0, length);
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
