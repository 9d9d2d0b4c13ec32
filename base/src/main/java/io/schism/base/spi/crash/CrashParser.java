package io.schism.base.spi.crash;

import java.util.List;
import java.util.function.ObjLongConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes what language runtimes print for an uncaught exception or a panic, in the lines of one log. A stack trace
 * alone does not count, because systems log many handled exceptions during faults. Python tracebacks do count, because
 * they look the same for handled and uncaught exceptions. Not thread-safe.
 */
public final class CrashParser {

    /**
     * Phrases that the uncaught-exception handlers of Ratis, Kafka, Go's HTTP server and Kubernetes log. They can
     * appear anywhere in a line.
     */
    private static final List<String> LOGGED =
            List.of("threw an uncaught exception", "Uncaught exception", "http: panic serving", "Observed a panic");

    private static final Pattern JAVA_EXCEPTION = Pattern.compile("[\\w.$]+(Exception|Error)(:|$)");
    private static final Pattern CARET = Pattern.compile("\\s*+\\^++");

    private final ObjLongConsumer<String> listener;
    private State state = State.IDLE;
    private String pending = "";
    private long pendingLine;
    /**
     * The last Python exception, not yet reported because the next traceback may be a chained exception that replaces
     * it.
     */
    private @Nullable Crash python;
    /**
     * The line after the last caret ({@code ^}) marker, where Node.js prints an error. The line counts as a crash only
     * if a {@code Node.js vVERSION} line follows, which Node.js prints when the error ends the process.
     */
    private @Nullable Crash afterCaret;

    private enum State {
        IDLE,
        AFTER_HEADER,
        AFTER_LOGGED,
        AFTER_CARET,
        IN_TRACEBACK
    }

    private record Crash(String text, long line) {}

    /** Creates a parser that passes the text and line number of each crash to {@code listener}. */
    public CrashParser(ObjLongConsumer<String> listener) {
        this.listener = listener;
    }

    /** Parses the next line of the log. */
    public void accept(String raw, long number) {
        String line = raw.stripTrailing();
        if (line.isEmpty() || line.equals("#") || continues(line, number)) {
            return;
        }
        if (line.startsWith("During handling of the above") || line.startsWith("The above exception was the direct")) {
            python = null;
        }
        flushPython();
        if (RuntimeMessage.TRACEBACK.matches(line)) {
            await(State.IN_TRACEBACK, line, number);
        } else if (RuntimeMessage.HEADER.matches(line)) {
            await(State.AFTER_HEADER, line, number);
        } else if (RuntimeMessage.UNCAUGHT.matches(line)) {
            listener.accept(line, number);
        } else if (LOGGED.stream().anyMatch(line::contains)) {
            await(State.AFTER_LOGGED, line, number);
        } else if (CARET.matcher(line).matches()) {
            state = State.AFTER_CARET;
        } else if (line.startsWith("Node.js v") && afterCaret != null) {
            listener.accept(afterCaret.text(), afterCaret.line());
            afterCaret = null;
        }
    }

    /** Reports any crash that is still pending at the end of the log. */
    public void finish() {
        flushPython();
        if (state != State.IDLE && state != State.AFTER_CARET) {
            listener.accept(pending, pendingLine);
        }
    }

    /** Returns whether the line belongs to the crash that an earlier line began. */
    private boolean continues(String line, long number) {
        State before = state;
        state = State.IDLE;
        switch (before) {
            case IDLE -> {
                return false;
            }
            case AFTER_HEADER -> listener.accept(pending + " " + line.strip(), pendingLine);
            case AFTER_LOGGED -> {
                boolean exception = JAVA_EXCEPTION.matcher(line).lookingAt();
                listener.accept(exception ? line : pending, pendingLine);
                return exception;
            }
            case AFTER_CARET -> {
                afterCaret = new Crash(line.strip(), number);
                return false;
            }
            case IN_TRACEBACK -> {
                if (Character.isWhitespace(line.charAt(0))) {
                    state = State.IN_TRACEBACK;
                } else {
                    python = new Crash(line, number);
                }
            }
        }
        return true;
    }

    private void await(State next, String line, long number) {
        state = next;
        pending = line;
        pendingLine = number;
    }

    private void flushPython() {
        if (python != null) {
            listener.accept(python.text(), python.line());
            python = null;
        }
    }
}
