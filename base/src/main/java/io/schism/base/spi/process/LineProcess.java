package io.schism.base.spi.process;

import io.schism.base.spi.thread.DaemonThread;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A helper process that reads one command per line from stdin and prints its responses. It exits when stdin closes,
 * which the kernel guarantees even if the harness dies from {@code kill -9}. Not thread-safe.
 */
public final class LineProcess {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(1);

    private final Process process;
    private final Writer commands;
    private final BufferedReader responses;

    private boolean timedOut;

    /** Starts the process. */
    public LineProcess(ProcessBuilder builder) throws IOException {
        process = builder.start();
        commands = new OutputStreamWriter(process.getOutputStream(), StandardCharsets.UTF_8);
        responses = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    public void send(String command) throws IOException {
        commands.write(command + "\n");
        commands.flush();
    }

    /**
     * Waits up to a minute for the next output line. Returns null once the process has exited.
     *
     * @throws IOException if no line arrives in time. The process keeps running, because it may have cleanup to do, but
     *     every later call fails too, so that a late response is never taken for the next one.
     */
    public @Nullable String receive() throws IOException {
        return receive(RESPONSE_TIMEOUT);
    }

    @Nullable String receive(Duration timeout) throws IOException {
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
                    throw failure.getCause();
                }
                timedOut = true;
            }
        }
        throw new IOException("process " + process.pid() + " did not respond within " + timeout.toSeconds() + " s");
    }

    private Optional<String> readLine() {
        try {
            return Optional.ofNullable(responses.readLine());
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
