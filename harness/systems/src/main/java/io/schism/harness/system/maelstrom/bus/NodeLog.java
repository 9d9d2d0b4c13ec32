package io.schism.harness.system.maelstrom.bus;

import io.schism.nemesis.DaemonThread;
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
    private static final long MOST_IN_FILE = 50_000_000;

    private static final int KEPT = 32_000;

    private final Path file;
    private final Consumer<String> listener;
    private final StringBuilder last = new StringBuilder();
    private final Thread reader;

    /** Starts capturing. {@code listener} is called for every line and must not block. */
    NodeLog(String node, Process process, Path file, Consumer<String> listener) {
        this.file = file;
        this.listener = listener;
        this.reader = DaemonThread.start("schism-logs-" + node, () -> read(process));
    }

    private void read(Process process) {
        try (Reader errors = new InputStreamReader(process.getErrorStream(), StandardCharsets.UTF_8);
                Writer copy = Files.newBufferedWriter(
                        file, StandardCharsets.UTF_8, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            long room = MOST_IN_FILE - Files.size(file);
            char[] part = new char[8192];
            StringBuilder line = new StringBuilder();
            for (int read = errors.read(part); read >= 0; read = errors.read(part)) {
                keep(part, read);
                if (room > 0) {
                    room -= read;
                    copy.write(part, 0, read);
                    copy.write(room > 0 ? "" : "\n… truncated: the log reached its size limit\n");
                    copy.flush();
                }
                tell(line.append(part, 0, read));
            }
        } catch (IOException killed) {
            // The stream closes when the process dies. A full disk loses the log but must not fail the run.
        }
    }

    private void tell(StringBuilder line) {
        for (int end = line.indexOf("\n"); end >= 0; end = line.indexOf("\n")) {
            listener.accept(line.substring(0, end));
            line.delete(0, end + 1);
        }
    }

    private synchronized void keep(char[] part, int length) {
        last.append(part, 0, length);
        if (last.length() > 2 * KEPT) {
            last.delete(0, last.length() - KEPT);
        }
    }

    /** Returns the most recent lines. */
    synchronized List<String> lines() {
        return last.toString().lines().toList();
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
