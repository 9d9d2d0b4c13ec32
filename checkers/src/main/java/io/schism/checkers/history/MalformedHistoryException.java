package io.schism.checkers.history;

import io.schism.base.spi.text.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a history cannot be parsed or its operations cannot be paired. The message gives the location and a hint.
 */
public final class MalformedHistoryException extends RuntimeException {
    private static final int MAX_QUOTED_LENGTH = 40;

    /** Creates an exception. Control characters in the message are replaced with spaces to keep it on one line. */
    public MalformedHistoryException(String message) {
        super(Texts.blankControls(message));
    }

    /** Abbreviates a piece of the input for use in a message. */
    static String abbreviate(@Nullable Object input) {
        return Texts.truncate(String.valueOf(input), MAX_QUOTED_LENGTH);
    }

    /** Creates an exception whose message starts with the location. Line and column are 1-based. */
    static MalformedHistoryException at(String name, long line, long column, @Nullable String message) {
        if (message != null && message.startsWith(name + " ")) {
            return new MalformedHistoryException(message); // The message concerns the whole file.
        }
        return new MalformedHistoryException(name + ":" + line + ":" + column + ": " + message);
    }
}
