package io.schism.results;

import java.util.Objects;

/**
 * Links an invalid run to a known bug. Stored as {@code knownBug} in {@code verdict.json}. Immutable.
 *
 * @param id the bug's heading in {@code docs/reference/bugs.md}
 * @param confirmed true if the system's version, its settings and every violation of the run match the bug. Otherwise
 *     the run only resembles the bug, and must be treated as a new failure.
 * @param reason what confirms the bug, or which evidence is missing; a clause without a final period
 * @param workaround how to avoid the bug; a clause without a final period
 */
public record BugLabel(String id, boolean confirmed, String reason, String workaround) {
    public BugLabel {
        Objects.requireNonNull(id, "id");
    }

    /** Returns the label as the console and the report show it. */
    public String describe() {
        return (confirmed
                        ? "Known bug " + id + ": " + reason
                        : "Resembles the known bug " + id + ", but " + reason + ". Treat it as a new failure")
                + ". See docs/reference/bugs.md#" + id + ".";
    }
}
