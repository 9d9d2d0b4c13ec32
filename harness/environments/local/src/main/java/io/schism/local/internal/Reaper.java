package io.schism.local.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.file.ResourceText;
import io.schism.base.spi.process.LineProcess;
import io.schism.base.spi.process.Shell;
import io.schism.results.spi.store.NodeData;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A shell process that cleans up after the harness dies, even from {@code kill -9}. When its stdin closes, it kills the
 * registered processes, and takes the {@linkplain NodeData#INVENTORY inventory} of their data. Nodes cannot clean up
 * after themselves, because a stopped process runs no code. Thread-safe.
 */
final class Reaper implements AutoCloseable {
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(15);

    private final LineProcess process;

    Reaper(Shell shell, Path inventory) {
        try {
            // Pass the script in a variable, so that ps shows one short line.
            ProcessBuilder builder =
                    shell.prepare("eval \"$SCHISM_GUARD\"", List.of("schism-guard", inventory.toString()));
            builder.environment().put("SCHISM_GUARD", ResourceText.read(Reaper.class, "guard.sh"));
            process = new LineProcess(builder.redirectError(ProcessBuilder.Redirect.DISCARD));
        } catch (IOException e) {
            throw new EnvironmentException(
                    "cannot start the reaper process (" + e.getMessage() + "); a POSIX sh must be on PATH", e);
        }
    }

    /**
     * Registers a process and waits for the reaper's acknowledgement. The process must not exec the node's program
     * until this method returns.
     */
    synchronized void watch(long pid) throws IOException {
        send("+ " + pid);
        expect(String.valueOf(pid));
    }

    private void expect(String expected) throws IOException {
        String response = process.receive();
        if (!expected.equals(response)) {
            throw new IOException("the reaper process responded with " + response + " instead of " + expected);
        }
    }

    /** Unregisters a process that has exited, because its PID may be reused. */
    synchronized void forget(long pid) {
        try {
            send("- " + pid);
        } catch (IOException e) {
            // The reaper has already exited, so there is no risk that it kills a process that reuses the PID.
        }
    }

    private void send(String line) throws IOException {
        try {
            process.send(line);
        } catch (IOException e) {
            throw new IOException(
                    "the reaper process has exited, so a node could outlive the harness; start a new run", e);
        }
    }

    /** Stops the reaper, which kills all processes that are still registered. */
    @Override
    public synchronized void close() {
        process.stop(EXIT_TIMEOUT);
    }
}
