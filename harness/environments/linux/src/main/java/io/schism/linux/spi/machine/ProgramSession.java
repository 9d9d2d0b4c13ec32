package io.schism.linux.spi.machine;

import io.schism.base.spi.text.Texts;
import io.schism.nemesis.FaultException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A long-running program on a machine. The caller writes to its stdin and reads lines from its combined stdout and
 * stderr, and is responsible for matching responses to requests. Not thread-safe.
 */
public abstract class ProgramSession implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 20;
    /** The maximum number of characters of a command to show in a message. */
    private static final int MAX_COMMAND_CHARS = 60;

    private static final String EOF_MARKER = "--schism-program-has-ended";

    private final String location;
    private final Runnable onExit;
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final StringBuilder partialLine = new StringBuilder();

    /**
     * Creates a session.
     *
     * @param location a description of the machine for messages, such as {@code the sidecar of n1}
     * @param onExit called when the program exits for any reason; must not block
     */
    protected ProgramSession(String location, Runnable onExit) {
        this.location = location;
        this.onExit = onExit;
    }

    /** Returns a description of the machine, for messages. */
    public final String location() {
        return location;
    }

    /** Writes text to the program's stdin, without appending a newline. */
    public abstract void send(String text);

    /** Terminates the program. Does nothing if the machine is already gone. */
    @Override
    public abstract void close();

    /** Buffers output from the program. Subclasses must call this from a single thread. */
    protected final void handleOutput(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\n') {
                lines.add(partialLine.toString());
                partialLine.setLength(0);
            } else {
                partialLine.append(c);
            }
        }
    }

    /** Signals that the program has exited or become unreachable. */
    protected final void handleExit() {
        lines.add(EOF_MARKER);
        onExit.run();
    }

    /**
     * Returns the next line of output, without its newline.
     *
     * @param command the pending command, for error messages
     * @throws FaultException on timeout, or if the program has exited
     */
    public final String readLine(String command) {
        try {
            String line = lines.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (line == null) {
                throw new FaultException(
                        location + " did not respond within " + TIMEOUT_SECONDS + " s to: " + abbreviate(command));
            }
            if (line.equals(EOF_MARKER)) {
                lines.add(EOF_MARKER); // for the next caller
                throw new FaultException(
                        "the session with " + location + " has ended; cannot run: " + abbreviate(command));
            }
            return line;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FaultException("interrupted while waiting for " + location, e);
        }
    }

    private static String abbreviate(String command) {
        String first = command.lines().findFirst().orElse("");
        return Texts.truncate(first, MAX_COMMAND_CHARS);
    }
}
