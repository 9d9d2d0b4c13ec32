package io.schism.api.application;

import io.schism.base.spi.text.Texts;
import java.util.Arrays;
import java.util.regex.Pattern;

/** Fits what a user's code returns or throws into one line of a message. Stateless. */
final class Excerpts {
    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");
    private static final int MAX_WIDTH = 160;
    private static final int CONTEXT = 30;

    private Excerpts() {}

    /** Returns text from a state machine as one bounded line, without control characters. */
    static String abbreviate(String text) {
        String bounded = text.length() <= MAX_WIDTH ? text : Texts.head(text, MAX_WIDTH) + "...";
        return CONTROL.matcher(bounded.replace("\n", "\\n")).replaceAll("?");
    }

    /** Like {@link #abbreviate}, but keeps the character at an offset in view. */
    static String around(String text, int offset) {
        return abbreviate(offset < MAX_WIDTH - CONTEXT ? text : "..." + text.substring(offset - CONTEXT));
    }

    /** Returns an exception in one line, with its first frame outside the JDK. */
    static String describe(Throwable thrown) {
        return abbreviate(thrown.toString())
                + Arrays.stream(thrown.getStackTrace())
                        .filter(frame -> !String.valueOf(frame.getModuleName()).startsWith("java."))
                        .findFirst()
                        .map(frame -> " at " + frame.getFileName() + ":" + frame.getLineNumber())
                        .orElse("");
    }
}
