package io.schism.base.spi.process;

import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LimitExceededException;
import io.schism.base.spi.text.LineSplitter;
import io.schism.base.spi.thread.DaemonThread;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A helper process that reads one command per line from stdin and prints its responses. It exits when stdin closes,
 * which the kernel guarantees even if the harness dies from {@code kill -9}. Not thread-safe.
 */
public final class LineProcess {

    private final Process process;
    private final Writer commands;
    private final Reader responses;
    private final Queue<String> unread = new ArrayDeque<>();
    private final LineSplitter lines;
    private boolean timedOut;
    private @Nullable IOException broken;

    /** Starts the process. */
    public LineProcess(ProcessBuilder builder) throws IOException {
        process = builder.start();
        commands = new OutputStreamWriter(process.getOutputStream(), StandardCharsets.UTF_8);
        responses = new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8);
        lines = new LineSplitter(InputLimit.MESSAGE_LENGTH, start -> {
            throw new LimitExceededException(InputLimit.MESSAGE_LENGTH, "a line of process " + process.pid());
        });
    }

    public void send(String command) throws IOException {
        commands.write(command + "\n");
        commands.flush();
    }

    /**
     * Waits up to {@link InputLimit#RESPONSE_TIME} for the next output line. Returns null once the process has exited.
     *
     * @throws IOException if no line arrives in time, or it is too long. The process keeps running, because it may have
     *     cleanup to do, but every later call fails too, so that a late response is never taken for the next one.
     */
    public @Nullable String receive() throws IOException {
        return receive(InputLimit.RESPONSE_TIME.duration());
    }

    @Nullable String receive(Duration timeout) throws IOException {
        if (broken != null) {
            throw broken;
        }
        if (!timedOut) {
            // A read from a pipe has no timeout, so it runs on a thread of its own, which ends with the read.
            CompletableFuture<Optional<String>> line = CompletableFuture.supplyAsync(
                    this::readLine,
                    task -> DaemonThread.of("schism-line-reader", task).start());
            try {
                return line.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                        .join()
                        .orElse(null);
            } catch (CompletionException e) {
                if (e.getCause() instanceof UncheckedIOException failure) {
                    broken = failure.getCause();
                    throw failure.getCause();
                }
                timedOut = true;
            }
        }
        throw new IOException("process " + process.pid() + " did not respond within " + timeout.toSeconds() + " s");
    }

    private Optional<String> readLine() {
        try {
            LineSplitter.LineSink sink = (line, number, end) -> unread.add(line);
            while (unread.isEmpty()) {
                String piece = LineSplitter.nextPiece(responses);
                if (piece == null) {
                    lines.finish(sink);
                    break;
                }
                lines.append(piece, sink);
            }
            return Optional.ofNullable(unread.poll());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Closes stdin and waits for the process to exit. Kills it if the timeout expires. */
    public void stop(Duration timeout) {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            // The process has already exited.
        }
        try {
            if (!process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            process.destroyForcibly();
        }
    }

    /** Sends SIGTERM without waiting for the exit. */
    public void terminate() {
        process.destroy();
    }
}
