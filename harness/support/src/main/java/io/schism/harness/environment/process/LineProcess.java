package io.schism.harness.environment.process;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A helper process that reads one command per line from stdin and prints its responses. It exits when stdin closes,
 * which the kernel guarantees even if the harness dies from {@code kill -9}. Not thread-safe.
 */
public final class LineProcess {
    private final Process process;
    private final Writer commands;
    private final BufferedReader responses;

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

    /** Waits for the next output line. Returns null once the process has exited. */
    public @Nullable String receive() throws IOException {
        return responses.readLine();
    }

    public long pid() {
        return process.pid();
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
