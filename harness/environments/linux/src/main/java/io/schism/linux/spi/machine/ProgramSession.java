package io.schism.linux.spi.machine;

import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LimitExceededException;
import io.schism.base.spi.text.LineSplitter;
import io.schism.base.spi.text.Texts;
import io.schism.base.spi.thread.Deadline;
import io.schism.nemesis.FaultException;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A long-running program on a machine. The caller writes to its stdin and reads lines from its combined stdout and
 * stderr, and is responsible for matching responses to requests. Not thread-safe.
 */
public abstract class ProgramSession implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 20;
    /** The maximum number of characters of a command to show in a message. */
    private static final int MAX_COMMAND_CHARS = 60;

    /** The memory that a waiting line takes besides its text. */
    private static final int LINE_OVERHEAD = 64;

    private static final String EOF_MARKER = "--schism-program-has-ended";

    private final String location;
    private final Runnable onExit;
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final LineSplitter splitter;
    private final AtomicLong unread = new AtomicLong();

    /** Why the output is no longer read, once it has exceeded a limit. */
    private volatile @Nullable String flood;

    /**
     * Creates a session.
     *
     * @param location a description of the machine for messages, such as {@code the sidecar of n1}
     * @param onExit called when the program exits for any reason; must not block
     */
    protected ProgramSession(String location, Runnable onExit) {
        this.location = location;
        this.onExit = onExit;
        this.splitter = new LineSplitter(InputLimit.MESSAGE_LENGTH, start -> {
            throw new LimitExceededException(InputLimit.MESSAGE_LENGTH, "a line from " + location);
        });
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
        if (flood != null) {
            return;
        }
        try {
            splitter.append(text, (line, number, end) -> enqueue(line));
        } catch (IOException exceeded) {
            flood = exceeded.getMessage();
            lines.clear();
            lines.add(EOF_MARKER);
        }
    }

    private void enqueue(String line) throws LimitExceededException {
        if (unread.addAndGet(line.length() + LINE_OVERHEAD) > InputLimit.PROGRAM_OUTPUT.value()) {
            throw new LimitExceededException(InputLimit.PROGRAM_OUTPUT, "the output of " + location);
        }
        lines.add(line);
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
     * @throws FaultException on timeout, or if the program has exited or exceeded an {@link InputLimit}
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
                throw new FaultException((flood == null ? "the session with " + location + " has ended" : flood)
                        + "; cannot run: " + abbreviate(command));
            }
            unread.addAndGet(-line.length() - LINE_OVERHEAD);
            return line;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FaultException("interrupted while waiting for " + location, e);
        }
    }

    /**
     * Passes on the lines of output until the one that ends a response, and returns that one.
     *
     * @param command the pending command, for error messages
     * @throws FaultException as {@link #readLine} does, or if the response is too long or takes too long
     */
    public final String readUntil(String command, Predicate<String> isLast, Consumer<String> output) {
        Deadline deadline = Deadline.after(InputLimit.SHELL_TIME.duration());
        long size = 0;
        String line = readLine(command);
        for (; !isLast.test(line); line = readLine(command)) {
            size += line.length() + LINE_OVERHEAD;
            if (size > InputLimit.PROGRAM_OUTPUT.value()) {
                throw new FaultException(
                        InputLimit.PROGRAM_OUTPUT.exceededBy("the output of " + location) + ": " + abbreviate(command));
            }
            if (deadline.passed()) {
                throw new FaultException(
                        InputLimit.SHELL_TIME.exceededBy("a command in " + location) + ": " + abbreviate(command));
            }
            output.accept(line);
        }
        return line;
    }

    private static String abbreviate(String command) {
        String first = command.lines().findFirst().orElse("");
        return Texts.truncate(first, MAX_COMMAND_CHARS);
    }
}
