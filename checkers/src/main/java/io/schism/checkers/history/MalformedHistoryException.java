package io.schism.checkers.history;

import org.jspecify.annotations.Nullable;

/** A history that no client could have recorded, or that cannot be read; the message says where and how to mend it. */
public final class MalformedHistoryException extends RuntimeException {
    private static final int SHOWN = 40;

    /** With this message, in which control characters become blanks so that it is one line. */
    public MalformedHistoryException(String message) {
        super(message.replaceAll("\\p{Cntrl}+", " "));
    }

    /** What somebody wrote, short enough for a message. */
    static String shown(@Nullable Object given) {
        String text = String.valueOf(given);
        return text.length() <= SHOWN ? text : text.substring(0, SHOWN) + "…";
    }

    /** With the place in front; line and column count from 1. */
    static MalformedHistoryException at(String name, long line, long column, @Nullable String message) {
        if (message != null && message.startsWith(name + " ")) {
            return new MalformedHistoryException(message); // It is about the whole file.
        }
        return new MalformedHistoryException(name + ":" + line + ":" + column + ": " + message);
    }
}
