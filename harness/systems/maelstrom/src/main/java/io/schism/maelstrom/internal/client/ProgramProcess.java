package io.schism.maelstrom.internal.client;

import io.schism.base.spi.process.Shell;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LineSplitter;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.maelstrom.internal.bus.ProtocolViolations;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.InterruptedIOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import shaded.schism.org.apache.commons.io.function.IOConsumer;

/** One process of a client program, which handles one request at a time. Not thread-safe. */
final class ProgramProcess implements AutoCloseable {
    private static final String EXITED = "schism-client-exited ";

    /**
     * Relays the requests through {@code cat}, which ends when the harness closes the pipe or dies. The process group
     * is then killed, even if the program no longer reads its input.
     */
    private static final String SCRIPT = "{ cat; kill -KILL 0; } | { \"$@\"; printf '\\n" + EXITED + "%s\\n' $?; }";

    /** Stands for a line beyond the limit. No other line contains a line break. */
    private static final String TOO_LONG = "\ntoo long";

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
        outputReader = readLines(
                process.getInputStream(),
                new LineSplitter(InputLimit.MESSAGE_LENGTH, start -> offer(TOO_LONG)),
                this::offer);
        errorReader = readLines(process.getErrorStream(), new LineSplitter(InputLimit.NODE_LOG_LINE.value()), line -> {
            String masked = Secrets.maskProgramMessage(line);
            lastError = masked;
            log.accept(masked);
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
        if (line.equals(TOO_LONG)) {
            throw new ProgramException(
                    InputLimit.MESSAGE_LENGTH.exceededBy("responded to " + request.type() + " with a line that")
                            + "; end each response with a newline");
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

    private void offer(String line) throws InterruptedIOException {
        try {
            output.put(line);
        } catch (InterruptedException closed) {
            throw new InterruptedIOException();
        }
    }

    /** Passes on the lines that are not blank. */
    private static Thread readLines(InputStream stream, LineSplitter lines, IOConsumer<String> handler) {
        return DaemonThread.start("schism-client-output", () -> {
            try (Reader text = new InputStreamReader(stream, StandardCharsets.UTF_8)) {
                lines.readAll(text, (line, number, end) -> {
                    if (!line.isBlank()) {
                        handler.accept(Secrets.mask(line)); // before an excerpt can cut a secret in two
                    }
                });
            } catch (IOException e) {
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
