package io.schism.maelstrom.internal.bus;

import io.schism.api.spi.process.CrashReport;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.maelstrom.internal.bus.ProtocolViolations.Severity;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Connects the standard input and output of one node process to the bus. A handshake comes first ({@code init}, then
 * {@code topology} if the workload has one). Messages from clients and other nodes are buffered until it completes.
 * Thread-safe.
 */
public final class NodeStreams implements MessageBus.Recipient {

    /** Timeout for {@code init}. Generous, because a JVM or a compiler may have to start on a busy machine. */
    private static final Duration INIT_TIMEOUT = Duration.ofSeconds(30);

    /** Timeout for each later handshake request. */
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    /** Nanoseconds without output after which a complete JSON message is considered to be missing its newline. */
    private static final long NEWLINE_TIMEOUT_NANOS = 2_000_000_000;

    private final String name;
    private final Process process;
    private final MessageBus bus;
    private final NodeLog log;
    private final NodeOutput lines = new NodeOutput(this::handleLongLine);
    private final Mailbox mailbox;
    private final List<Envelope> buffered = new ArrayList<>();
    private volatile boolean ready;
    /** The size of {@link #buffered}, whose monitor guards writes. */
    private volatile long bufferedBytes;
    /** Type of the handshake request in progress. */
    private volatile String pendingRequestType = "init";
    /** The error that failed the handshake, or an empty string. */
    private volatile String fatalError = "";

    /**
     * Attaches to the streams of a process and starts the handshake.
     *
     * @param log the file to which standard error is appended
     * @param listener called for every line of standard error
     * @param handshake the fields of each handshake request, by type, in the order to send them
     */
    public NodeStreams(
            String name,
            Process process,
            MessageBus bus,
            Path log,
            Consumer<String> listener,
            Map<String, Map<String, ?>> handshake) {
        this.name = name;
        this.process = process;
        this.bus = bus;
        this.log = new NodeLog(name, process, log, listener);
        this.mailbox = new Mailbox(name, new Input(process.getOutputStream()));
        bus.starting(name);
        bus.register(name, this);
        DaemonThread.start("schism-stdout-" + name, this::readOutput);
        DaemonThread.start("schism-handshake-" + name, () -> performHandshake(new LinkedHashMap<>(handshake)));
    }

    /** Returns whether the process is alive and has completed the handshake. */
    public boolean ready() {
        return ready && process.isAlive();
    }

    /** Returns a one-line error, starting with the node's name, if the node can never become ready; otherwise empty. */
    public Optional<String> fatalError() {
        if (ready) {
            return Optional.empty();
        }
        if (!process.isAlive()) {
            log.awaitEnd();
            // Programs often crash on a workload-specific request that they do not support.
            return Optional.of(name + " exited while handling `" + pendingRequestType + "`" + failureSuffix()
                    + (pendingRequestType.equals("init") ? "" : "; is your program for another workload?"));
        }
        return lines.unterminatedMessage(NEWLINE_TIMEOUT_NANOS)
                .map(this::missingNewlineError)
                .or(() -> Optional.of(fatalError).filter(error -> !error.isEmpty()));
    }

    private String missingNewlineError(String message) {
        return name + " wrote a message without a trailing newline: " + ProtocolViolations.excerpt(message)
                + "; end every message with a newline and flush the output";
    }

    private void performHandshake(Map<String, Map<String, ?>> handshake) {
        for (Map.Entry<String, Map<String, ?>> request : handshake.entrySet()) {
            String type = request.getKey();
            pendingRequestType = type;
            Duration timeout = type.equals("init") ? INIT_TIMEOUT : HANDSHAKE_TIMEOUT;
            Optional<Requester.Reply> reply = bus.harnessClient().call(name, type, request.getValue(), timeout);
            String responseType = reply.map(
                            response -> response.body().path("type").asString(""))
                    .orElse("");
            if (!responseType.equals(type + "_ok")) {
                if (process.isAlive()) {
                    fatalError = handshakeError(type, reply, timeout);
                    if (bus.historyStarted()) {
                        // A handshake timeout is only a warning: a fault may have paused the node, or the machine may
                        // be busy.
                        bus.violations()
                                .add(name, type, reply.isPresent() ? Severity.ERROR : Severity.WARNING, fatalError);
                    }
                }
                return;
            }
        }
        synchronized (buffered) {
            ready = true;
            buffered.forEach(message -> mailbox.receive(message, message.sent()));
            buffered.clear();
            bufferedBytes = 0;
        }
    }

    private String handshakeError(String type, Optional<Requester.Reply> reply, Duration timeout) {
        String text = reply.map(
                        response -> ProtocolViolations.excerpt(response.body().toString()))
                .orElse("");
        if (!type.equals("init")) {
            return NodeClient.unsupportedMessage(name, type)
                    + (text.isEmpty() ? " It did not respond." : " It responded with " + text);
        }
        return name
                + (text.isEmpty()
                        ? " did not respond to init within " + timeout.toSeconds() + " s"
                        : " responded to init with " + text)
                + "; it must send init_ok with \"in_reply_to\", and flush its output after every line";
    }

    @Override
    public void receive(Envelope message, long due) {
        if (!ready && !bus.allowedDuringHandshake(message)) {
            synchronized (buffered) {
                if (!ready) {
                    buffered.add(message);
                    bufferedBytes += Mailbox.size(message);
                    return;
                }
            }
        }
        mailbox.receive(message, due);
    }

    @Override
    public boolean isFull() {
        return mailbox.isFull() || bufferedBytes > InputLimit.MESSAGE_BACKLOG.value();
    }

    private void readOutput() {
        try (Reader output = new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8)) {
            lines.read(output, line -> bus.handleOutputLine(name, line));
        } catch (IOException killed) {
            // The stream closes when the process dies.
        }
        bus.unregister(name, this);
        mailbox.close();
    }

    private void handleLongLine(String start) {
        String error = InputLimit.MESSAGE_LENGTH.exceededBy(name + " wrote a line to standard output that") + ": "
                + ProtocolViolations.excerpt(start)
                + "; end every message with a newline, split large ones, and log to standard error";
        bus.violations().add(name, "long line", Severity.REFUSAL, error);
        if (!ready) {
            fatalError = error;
        }
    }

    /** Returns the likely cause of a failure, taken from the node's output, as a message suffix. May be empty. */
    String failureSuffix() {
        return lines.unterminatedMessage(NEWLINE_TIMEOUT_NANOS)
                .map(message -> "; it wrote a message without a trailing newline")
                .or(() ->
                        CrashReport.in(log.lines()).map(report -> ": " + ProtocolViolations.excerpt(report.message())))
                .orElse("");
    }

    /** Writes one line per message to standard input, and flushes when no further message is due. */
    private final class Input implements Mailbox.Handler {
        private final OutputStream stream;

        Input(OutputStream stream) {
            this.stream = new BufferedOutputStream(stream, 1 << 16);
        }

        @Override
        public void handle(Envelope message) throws IOException {
            if (!process.isAlive()) {
                bus.undelivered(message);
                throw new IOException("the node has exited");
            }
            if (bus.tryDeliver(message)) {
                stream.write((message.line() + "\n").getBytes(StandardCharsets.UTF_8));
            }
        }

        @Override
        public void onIdle() throws IOException {
            stream.flush();
        }
    }
}
