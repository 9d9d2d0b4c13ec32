package io.schism.harness.system.maelstrom.bus;

import io.schism.harness.system.maelstrom.bus.Mistakes.Weight;
import io.schism.nemesis.DaemonThread;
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
    /** Exit codes for SIGKILL and SIGTERM (128 + signal number). */
    private static final List<Integer> KILLED = List.of(128 + 9, 128 + 15);

    /** Timeout for {@code init}. Generous, because a JVM or a compiler may have to start on a busy machine. */
    private static final Duration FIRST_ANSWER = Duration.ofSeconds(30);

    /** Timeout for each later handshake request. */
    private static final Duration NEXT_ANSWER = Duration.ofSeconds(10);

    /** Nanoseconds without output after which a complete JSON message is considered to be missing its newline. */
    private static final long UNFINISHED = 2_000_000_000;

    private final String name;
    private final Process process;
    private final MessageBus bus;
    private final NodeLog log;
    private final Lines lines = new Lines();
    private final Mailbox mailbox;
    private final List<Envelope> waiting = new ArrayList<>();
    private volatile boolean ready;
    /** Type of the handshake request in progress. */
    private volatile String question = "init";
    /** The error that failed the handshake, or an empty string. */
    private volatile String hopeless = "";

    /**
     * Attaches to the streams of a process and starts the handshake.
     *
     * @param log the file to which standard error is appended
     * @param listener called for every line of standard error
     * @param introduction the fields of each handshake request, by type, in the order to send them
     */
    public NodeStreams(
            String name,
            Process process,
            MessageBus bus,
            Path log,
            Consumer<String> listener,
            Map<String, Map<String, ?>> introduction) {
        this.name = name;
        this.process = process;
        this.bus = bus;
        this.log = new NodeLog(name, process, log, listener);
        this.mailbox = new Mailbox(name, new Input(process.getOutputStream()));
        bus.join(name, this);
        DaemonThread.start("schism-stdout-" + name, this::hear);
        DaemonThread.start("schism-handshake-" + name, () -> introduce(new LinkedHashMap<>(introduction)));
    }

    /** Returns whether the process is alive and has completed the handshake. */
    public boolean ready() {
        return ready && process.isAlive();
    }

    /** Returns a one-line error that starts with the node's name if it can never become ready, otherwise empty. */
    public Optional<String> hopeless() {
        if (ready) {
            return Optional.empty();
        }
        if (!process.isAlive()) {
            log.awaitEnd();
            // Programs often crash on a workload-specific request that they do not support.
            return Optional.of(name + " exited while handling `" + question + "`" + lastWords()
                    + (question.equals("init") ? "" : "; is your program for another workload?"));
        }
        return lines.unfinished(UNFINISHED)
                .map(this::withoutNewline)
                .or(() -> Optional.of(hopeless).filter(why -> !why.isEmpty()));
    }

    private String withoutNewline(String message) {
        return name + " wrote a message without a trailing newline: " + Mistakes.quoted(message)
                + "; end every message with a newline and flush the output";
    }

    private void introduce(Map<String, Map<String, ?>> introduction) {
        for (Map.Entry<String, Map<String, ?>> each : introduction.entrySet()) {
            String type = each.getKey();
            question = type;
            Duration patience = type.equals("init") ? FIRST_ANSWER : NEXT_ANSWER;
            Optional<Requester.Reply> reply = bus.operator().ask(name, type, each.getValue(), patience);
            String answered =
                    reply.map(given -> given.body().path("type").asText()).orElse("");
            if (!answered.equals(type + "_ok")) {
                if (process.isAlive()) {
                    hopeless = refusal(type, reply, patience);
                    if (bus.begun()) {
                        // A timeout is only a warning: a fault may have paused the node, or the machine may be busy.
                        bus.mistakes().add(name, type, reply.isPresent() ? Weight.GRAVE : Weight.HARMLESS, hopeless);
                    }
                }
                return;
            }
        }
        synchronized (waiting) {
            ready = true;
            waiting.forEach(message -> mailbox.put(message, message.sent()));
            waiting.clear();
        }
    }

    private String refusal(String type, Optional<Requester.Reply> reply, Duration patience) {
        String text =
                reply.map(given -> Mistakes.quoted(given.body().toString())).orElse("");
        if (!type.equals("init")) {
            return NodeClient.unknown(name, type)
                    + (text.isEmpty() ? " It did not respond." : " It responded with " + text);
        }
        return name
                + (text.isEmpty()
                        ? " did not respond to init within " + patience.toSeconds() + " s"
                        : " responded to init with " + text)
                + "; it must send init_ok with \"in_reply_to\", and flush its output after every line";
    }

    @Override
    public void receive(Envelope message, long due) {
        if (!ready && !bus.early(message)) {
            synchronized (waiting) {
                if (!ready) {
                    waiting.add(message);
                    return;
                }
            }
        }
        mailbox.put(message, due);
    }

    private void hear() {
        try (Reader output = new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8)) {
            lines.read(output, line -> bus.heard(name, line));
        } catch (IOException killed) {
            // The stream closes when the process dies.
        }
        bus.leave(name, this);
        mailbox.close();
        ended();
    }

    /** Splits output into lines. One thread reads; any thread may call {@link #unfinished}. */
    static final class Lines {
        private final StringBuilder line = new StringBuilder();
        private long since;

        /**
         * Passes on every complete, non-blank line. Ignores a final partial line, which a killed node may leave behind.
         */
        void read(Reader output, Consumer<String> taker) throws IOException {
            char[] part = new char[8192];
            for (int read = output.read(part); read >= 0; read = output.read(part)) {
                for (String whole : add(part, read)) {
                    taker.accept(whole);
                }
            }
        }

        private synchronized List<String> add(char[] part, int length) {
            List<String> whole = new ArrayList<>();
            int begin = 0;
            for (int i = 0; i < length; i++) {
                if (part[i] == '\n') {
                    whole.add(line.append(part, begin, i - begin).toString());
                    line.setLength(0);
                    begin = i + 1;
                }
            }
            line.append(part, begin, length - begin);
            since = System.nanoTime();
            whole.removeIf(String::isBlank);
            return whole;
        }

        /**
         * Returns the buffered text if it is a complete message that has lacked its newline for at least {@code nanos}.
         */
        synchronized Optional<String> unfinished(long nanos) {
            if (line.length() == 0 || System.nanoTime() - since < nanos) {
                return Optional.empty();
            }
            try {
                return Optional.ofNullable(Envelope.read(line.toString()).body())
                        .map(body -> line.toString());
            } catch (IOException half) {
                return Optional.empty();
            }
        }
    }

    private void ended() {
        try {
            int status = process.waitFor();
            log.awaitEnd();
            if (!KILLED.contains(status) && bus.begun() && !bus.closed()) {
                bus.mistakes()
                        .add(
                                name,
                                "ended",
                                Weight.GRAVE,
                                name + " exited with status " + status + lastWords()
                                        + "; a node must run until it is killed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the likely cause of a failure, taken from the node's output, as a message suffix. May be empty. */
    String lastWords() {
        return lines.unfinished(UNFINISHED)
                .map(message -> "; it wrote a message without a trailing newline")
                .or(() -> CrashReason.in(log.lines()).map(reason -> ": " + Mistakes.quoted(reason)))
                .orElse("");
    }

    /** Writes one line per message to standard input, and flushes when no further message is due. */
    private final class Input implements Mailbox.Handler {
        private final OutputStream stream;

        Input(OutputStream stream) {
            this.stream = new BufferedOutputStream(stream, 1 << 16);
        }

        @Override
        public void take(Envelope message) throws IOException {
            if (!process.isAlive()) {
                bus.undelivered(message);
                throw new IOException("the node has exited");
            }
            if (bus.arrives(message)) {
                stream.write((message.line() + "\n").getBytes(StandardCharsets.UTF_8));
            }
        }

        @Override
        public void idle() throws IOException {
            stream.flush();
        }
    }
}
