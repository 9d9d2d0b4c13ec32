package io.schism.base.spi.process;

import io.schism.base.spi.text.BoundedInput;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LimitExceededException;
import io.schism.base.spi.thread.DaemonThread;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs a short-lived helper program with a timeout. Thread-safe. */
public final class Subprocess {

    private Subprocess() {}

    /** The outcome of a program that exited. */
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
     * @throws LimitExceededException if the output exceeds {@link InputLimit#PROGRAM_OUTPUT}; they are killed too
     * @throws IOException if the program cannot be started or its output cannot be read
     */
    public static Result run(Duration timeout, ProcessBuilder builder) throws IOException {
        Process process = builder.start();
        process.getOutputStream().close();
        CompletableFuture<Result> result = new CompletableFuture<>();
        var _ = DaemonThread.start("schism-subprocess", () -> {
            try {
                String output = BoundedInput.text(
                        process.getInputStream(),
                        InputLimit.PROGRAM_OUTPUT,
                        "the output of " + builder.command().get(0));
                result.complete(new Result(process.waitFor(), output));
            } catch (IOException | InterruptedException e) {
                result.completeExceptionally(e);
            }
        });
        try {
            return result.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).join();
        } catch (CompletionException e) {
            kill(process);
            if (e.getCause() instanceof LimitExceededException exceeded) {
                throw exceeded;
            }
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
