package io.schism.harness.environment.machine;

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
    private static final int SHOWN = 60;

    private static final String HUNG_UP = "--schism-program-has-ended";

    private final String where;
    private final Runnable onEnd;
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final StringBuilder partial = new StringBuilder();

    /**
     * Creates a session.
     *
     * @param where a description of the machine for messages, such as {@code the sidecar of n1}
     * @param onEnd called when the program exits for any reason; must not block
     */
    protected ProgramSession(String where, Runnable onEnd) {
        this.where = where;
        this.onEnd = onEnd;
    }

    /** Returns a description of the machine, for messages. */
    public final String where() {
        return where;
    }

    /** Writes text to the program's stdin, without appending a newline. */
    public abstract void send(String text);

    /** Terminates the program. Does nothing if the machine is already gone. */
    @Override
    public abstract void close();

    /** Buffers output from the program. Subclasses must call this from a single thread. */
    protected final void printed(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\n') {
                lines.add(partial.toString());
                partial.setLength(0);
            } else {
                partial.append(c);
            }
        }
    }

    /** Signals that the program has exited or become unreachable. */
    protected final void ended() {
        lines.add(HUNG_UP);
        onEnd.run();
    }

    /**
     * Returns the next line of output, without its newline.
     *
     * @param sent the pending command, for error messages
     * @throws FaultException on timeout, or if the program has exited
     */
    public final String readLine(String sent) {
        try {
            String line = lines.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (line == null) {
                throw new FaultException(
                        where + " did not respond within " + TIMEOUT_SECONDS + " s to: " + shortened(sent));
            }
            if (line.equals(HUNG_UP)) {
                lines.add(HUNG_UP); // for the next caller
                throw new FaultException("the session with " + where + " has ended; cannot run: " + shortened(sent));
            }
            return line;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FaultException("interrupted while waiting for " + where, e);
        }
    }

    private static String shortened(String sent) {
        String first = sent.lines().findFirst().orElse("");
        return first.length() > SHOWN ? first.substring(0, SHOWN) + " …" : first;
    }
}
