package io.schism.nightly.internal.process;

import io.schism.base.spi.file.Owned;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.results.spi.store.RunStoreException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The standard output of a run, which is its result. It reaches the parent through a pipe, so a full disk cannot lose
 * it. On the way, a process that outlives a killed parent copies it to a file, for the parent's successor. Not
 * thread-safe.
 */
final class RunOutput {
    /** If the disk takes none of the output, the empty copy is renamed, which needs no space. */
    private static final String TEE = "trap '' HUP INT QUIT PIPE TERM; tee \"$0\" || [ -s \"$0\" ] || mv \"$0\" \"$1\"";

    /** How long the pipe may stay open after the run, because a process that it has left behind can hold it. */
    private static final Duration DRAIN = Duration.ofSeconds(10);

    private final Path copy;
    private final Path failedCopy;
    private @Nullable Pipe pipe;

    private record Pipe(Thread reader, ByteArrayOutputStream received) {}

    /** Creates the output of the run that was last started in a directory, by any process. */
    RunOutput(Path directory) {
        copy = directory.resolve("last-run.json");
        failedCopy = directory.resolve(".last-run.lost");
    }

    /** Starts a run, and receives its output. */
    Process start(ProcessBuilder run) throws IOException {
        Owned.recognized(failedCopy, file -> file.toFile().length() == 0).delete();
        Files.write(copy, new byte[0]);
        List<Process> started = ProcessBuilder.startPipeline(List.of(
                run,
                new ProcessBuilder("/bin/sh", "-c", TEE, copy.toString(), failedCopy.toString())
                        .redirectError(ProcessBuilder.Redirect.DISCARD)));
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        Thread reader = DaemonThread.of("schism-run-output", () -> {
            try (InputStream in = started.get(1).getInputStream()) {
                in.transferTo(received);
            } catch (IOException broken) {
                // A part of a result cannot be parsed, so it counts as lost.
            }
        });
        reader.start();
        pipe = new Pipe(reader, received);
        return started.get(0);
    }

    /** Waits for the rest of the output. Call this once the run has ended. */
    void drain() throws InterruptedException {
        if (pipe != null) {
            pipe.reader.join(DRAIN.toMillis());
        }
    }

    /** Returns the JSON in the output, without the warnings that a JVM prints before it; empty if there is none. */
    String json() {
        try {
            byte[] bytes = pipe != null
                    ? pipe.received.toByteArray()
                    : Files.exists(copy) ? Files.readAllBytes(copy) : new byte[0];
            return new String(bytes, StandardCharsets.UTF_8)
                    .lines()
                    .dropWhile(line -> !line.startsWith("{"))
                    .collect(Collectors.joining("\n"));
        } catch (IOException e) {
            throw new RunStoreException("cannot read", copy, e);
        }
    }

    /** Returns whether the run has begun to print a result, even if none of it was stored. */
    boolean wasPrinted() {
        return Files.exists(failedCopy) || !json().isEmpty();
    }

    /** Returns when the copy was last written; the epoch if there is none. */
    Instant written() {
        return Instant.ofEpochMilli(copy.toFile().lastModified());
    }
}
