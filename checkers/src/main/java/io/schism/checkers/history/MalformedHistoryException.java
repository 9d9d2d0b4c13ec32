package io.schism.checkers.history;

import io.schism.base.spi.text.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a history cannot be parsed or its operations cannot be paired. The message gives the location and a hint.
 */
public final class MalformedHistoryException extends RuntimeException {
    /** Ends the message about an input beyond a limit. */
    static final String LIMIT_HINT = "; check that the file is a history, and that its quotes and brackets are closed";

    private static final int MAX_QUOTED_LENGTH = 40;

    /** Creates an exception. Control characters in the message are replaced with spaces to keep it on one line. */
    public MalformedHistoryException(String message) {
        super(Texts.blankControls(message));
    }

    /** Abbreviates a piece of the input for use in a message. */
    static String abbreviate(@Nullable Object input) {
        return Texts.truncate(String.valueOf(input), MAX_QUOTED_LENGTH);
    }

    /** Says that a line, such as a prompt or a code fence, is not part of a history. */
    static String strayText(String line) {
        return "'" + abbreviate(line.strip()) + "' is not an operation; remove the text around the history";
    }

    /** Creates an exception whose message starts with the location. Line and column are 1-based. */
    static MalformedHistoryException at(String name, long line, long column, @Nullable String message) {
        return new MalformedHistoryException(name + ":" + line + ":" + column + ": " + message);
    }
}
