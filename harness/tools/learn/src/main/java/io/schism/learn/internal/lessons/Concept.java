package io.schism.learn.internal.lessons;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A part of Raft that the pictures leave out until the course has introduced it. The first sentence that uses its name
 * must therefore define it.
 */
enum Concept {
    TERM("terms?", "任期"),
    LOG("logs?", "日志"),
    QUORUM("quorums?", "多数派");

    private final Pattern name;

    Concept(String english, String chinese) {
        name = Pattern.compile("(?i)(?<![a-z])" + english + "(?![a-z])|" + chinese);
    }

    boolean isNamedIn(String text) {
        return name.matcher(text).find();
    }

    /** Returns its name in the viewer's frames. */
    String id() {
        return name().toLowerCase(Locale.ROOT);
    }
}
