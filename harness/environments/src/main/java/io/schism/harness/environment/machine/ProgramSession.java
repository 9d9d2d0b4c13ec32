package io.schism.harness.environment.machine;

import io.schism.nemesis.FaultException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A program that stays open on a machine. It reads what it is sent and prints lines, with both of its output streams in one. The caller knows
 * which lines are an answer. Used by one thread at a time.
 */
public abstract class ProgramSession implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 20;
    /** How many letters of a command a message shows. */
    private static final int SHOWN = 60;

    private static final String HUNG_UP = "--schism-program-has-ended";

    private final String where;
    private final Runnable onEnd;
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final StringBuilder partial = new StringBuilder();

    /**
     * A session.
     *
     * @param where the machine, for messages: {@code the side container of n1}
     * @param onEnd run when the program ends, for whatever reason; must not block
     */
    protected ProgramSession(String where, Runnable onEnd) {
        this.where = where;
        this.onEnd = onEnd;
    }

    /** The machine, for messages. */
    public final String where() {
        return where;
    }

    /** Sends text to its standard input; adds no line end. */
    public abstract void send(String text);

    /** Ends the program. Does nothing when the machine has gone, and the program with it. */
    @Override
    public abstract void close();

    /** Called by one thread with what the program has printed. */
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

    /** Called when the program has ended, or cannot be reached any more. */
    protected final void ended() {
        lines.add(HUNG_UP);
        onEnd.run();
    }

    /**
     * The next line it prints, without its end.
     *
     * @param sent what it was sent, for messages
     * @throws FaultException when it prints none in time, or has ended
     */
    public final String readLine(String sent) {
        try {
            String line = lines.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (line == null) {
                throw new FaultException(
                        where + " did not answer within " + TIMEOUT_SECONDS + " s to: " + shortened(sent));
            }
            if (line.equals(HUNG_UP)) {
                lines.add(HUNG_UP); // for the next caller
                throw new FaultException(where + " has ended; it cannot do: " + shortened(sent));
            }
            return line;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FaultException("interrupted while talking to " + where, e);
        }
    }

    private static String shortened(String sent) {
        String first = sent.lines().findFirst().orElse("");
        return first.length() > SHOWN ? first.substring(0, SHOWN) + " …" : first;
    }
}
