package io.schism.maelstrom.internal.client;

import io.schism.base.spi.process.Shell;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.maelstrom.internal.bus.ProtocolViolations;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** One process of a client program, which handles one request at a time. Not thread-safe. */
final class ProgramProcess implements AutoCloseable {
    private static final String EXITED = "schism-client-exited ";

    /**
     * Relays the requests through {@code cat}, which ends when the harness closes the pipe or dies. The process group
     * is then killed, even if the program no longer reads its input.
     */
    private static final String SCRIPT = "{ cat; kill -KILL 0; } | { \"$@\"; printf '\\n" + EXITED + "%s\\n' $?; }";

    private static final int MAX_LINE_BYTES = 4 << 20;
    private static final long EXIT_TIMEOUT_MILLIS = 2_000;

    private final Process process;
    private final BlockingQueue<String> output = new ArrayBlockingQueue<>(1);
    private final Thread outputReader;
    private final Thread errorReader;
    private volatile String lastError = "";
    private long messageId;

    /** Starts the program, and passes each line of its standard error to {@code log}. */
    ProgramProcess(List<String> command, Consumer<String> log) throws ProgramException {
        Shell shell = Shell.ofThisMachine();
        if (!shell.usesProcessGroups()) {
            throw new ProgramException("cannot be started without setsid or perl; install one of them");
        }
        ProcessBuilder builder = shell.prepare(SCRIPT, List.of("schism-client"));
        builder.command().addAll(command);
        Shell.withoutProxies(builder.environment());
        try {
            process = builder.start();
        } catch (IOException e) {
            throw new ProgramException("cannot be started: " + e.getMessage());
        }
        outputReader = readLines(process.getInputStream(), output::put);
        errorReader = readLines(process.getErrorStream(), line -> {
            lastError = line;
            log.accept(line);
        });
    }

    /** Sends a request and returns its well-formed response, which may be an error. */
    ProgramResponse exchange(ProgramRequest request, Duration limit) throws ProgramException, InterruptedException {
        String body = request.body().deepCopy().put("msg_id", ++messageId) + "\n";
        try {
            process.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            // The program has exited, and its output has the status.
        }
        String line = output.poll(limit.toNanos(), TimeUnit.NANOSECONDS);
        if (line == null) {
            throw new ProgramException(
                    "did not respond to " + request.type() + " within " + Formats.duration(limit.toNanos())
                            + "; flush each line, and return error 0 after timeout_ms",
                    new TimeoutException());
        }
        if (line.startsWith(EXITED)) {
            close();
            throw new ProgramException("exited with status "
                    + ProtocolViolations.excerpt(line.substring(EXITED.length())) + " during " + request.type()
                    + (lastError.isEmpty() ? "" : " (" + ProtocolViolations.excerpt(lastError) + ")")
                    + "; return an error instead");
        }
        return ProgramResponse.parse(line, request, messageId);
    }

    private interface LineHandler {
        void accept(String line) throws InterruptedException;
    }

    /** Skips blank lines, and splits overlong ones so that endless output cannot exhaust the heap. */
    private static Thread readLines(InputStream stream, LineHandler handler) {
        return DaemonThread.start("schism-client-output", () -> {
            try (stream) {
                ByteArrayOutputStream line = new ByteArrayOutputStream();
                for (int next = 0; next >= 0; ) {
                    next = stream.read();
                    if (next >= 0 && next != '\n' && line.size() < MAX_LINE_BYTES) {
                        line.write(next);
                        continue;
                    }
                    String text = line.toString(StandardCharsets.UTF_8);
                    line.reset();
                    if (!text.isBlank()) {
                        handler.accept(Secrets.mask(text)); // before an excerpt can cut a secret in two
                    }
                }
            } catch (IOException | InterruptedException e) {
                // The process was closed.
            }
        });
    }

    /** Kills the program and its children. Idempotent. */
    @Override
    public void close() {
        try {
            process.getOutputStream().close();
            errorReader.join(EXIT_TIMEOUT_MILLIS);
        } catch (IOException e) {
            // The relay has already ended, which kills the group.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        outputReader.interrupt();
    }
}
