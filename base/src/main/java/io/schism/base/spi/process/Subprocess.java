package io.schism.base.spi.process;

import io.schism.base.spi.thread.DaemonThread;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs a short-lived helper program with a timeout. Thread-safe. */
public final class Subprocess {
    private static final int MAX_OUTPUT_BYTES = 1 << 20;

    private Subprocess() {}

    /**
     * The outcome of a program that exited.
     *
     * @param output the first mebibyte of its output
     */
    public record Result(int exitCode, String output) {}

    /** Signals that a program was killed because it exceeded its timeout. */
    public static final class TimedOutException extends IOException {
        private static final long serialVersionUID = 1L;

        private TimedOutException(List<String> command, Duration timeout) {
            super(String.join(" ", command) + " did not finish within " + timeout.toSeconds() + " s");
        }
    }

    /** Runs a command with standard error merged into its output; see {@link #run(Duration, ProcessBuilder)}. */
    public static Result run(Duration timeout, String... command) throws IOException {
        return run(timeout, new ProcessBuilder(command).redirectErrorStream(true));
    }

    /**
     * Runs a program with empty input. The timeout covers both its output and its exit. An interrupt does not end the
     * wait, so that cleanup commands complete; the interrupt status is preserved.
     *
     * @throws TimedOutException if the timeout expires; the program and its descendants are killed
     * @throws IOException if the program cannot be started or its output cannot be read
     */
    public static Result run(Duration timeout, ProcessBuilder builder) throws IOException {
        Process process = builder.start();
        process.getOutputStream().close();
        CompletableFuture<Result> result = new CompletableFuture<>();
        var unused = DaemonThread.start("schism-subprocess", () -> {
            try (InputStream stream = process.getInputStream()) {
                String output = new String(stream.readNBytes(MAX_OUTPUT_BYTES), StandardCharsets.UTF_8);
                stream.transferTo(OutputStream.nullOutputStream());
                result.complete(new Result(process.waitFor(), output));
            } catch (IOException | InterruptedException e) {
                result.completeExceptionally(e);
            }
        });
        try {
            return result.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).join();
        } catch (CompletionException e) {
            kill(process);
            throw e.getCause() instanceof TimeoutException
                    ? new TimedOutException(builder.command(), timeout)
                    : new IOException(
                            "cannot read the output of " + builder.command().get(0), e);
        }
    }

    /**
     * Kills a program and its descendants. Unlike {@link Process#destroyForcibly}, it does not close the program's
     * streams, which blocks while another thread is writing to one.
     */
    public static void kill(Process process) {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.toHandle().destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }
}
