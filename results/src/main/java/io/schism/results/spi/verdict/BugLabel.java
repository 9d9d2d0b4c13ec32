package io.schism.results.spi.verdict;

import java.util.Locale;
import java.util.Objects;

/**
 * Links an invalid run to a known bug. Stored as {@code knownBug} in {@code verdict.json}. Immutable.
 *
 * @param id the bug's heading in {@code docs/reference/bugs.md}
 * @param confirmed true if the system's version, its settings and every violation of the run match the bug. Otherwise
 *     the run only resembles the bug, and must be treated as a new failure.
 * @param reason what confirms the bug, or which evidence is missing; a clause without a final period
 * @param workaround how to avoid the bug; a clause without a final period
 * @param standalone the path in Schism's repository of a reproduction that does not need Schism; may be empty
 * @param documented whether this is documented behavior rather than a bug
 */
public record BugLabel(
        String id, boolean confirmed, String reason, String workaround, String standalone, boolean documented) {
    public BugLabel {
        Objects.requireNonNull(id, "id");
    }

    /** Returns {@code Known bug} or {@code Documented behavior}. */
    public String title() {
        return documented ? "Documented behavior" : "Known bug";
    }

    /** Returns the {@link #title} for use within a sentence. */
    public String kind() {
        return title().toLowerCase(Locale.ROOT);
    }

    /** Returns the label as the console and the report show it. */
    public String describe() {
        return summary() + " See docs/reference/bugs.md#" + id + ".";
    }

    /** Returns the label without a reference to the documentation. */
    public String summary() {
        String sentence = reason.endsWith(".") ? reason : reason + ".";
        return confirmed
                ? title() + " " + id + ": " + sentence
                : "Resembles the " + kind() + " " + id + ", but " + sentence + " Treat it as a new failure.";
    }
}
