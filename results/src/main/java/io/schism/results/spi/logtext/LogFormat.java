package io.schism.results.spi.logtext;

import io.schism.results.spi.run.NodeEvent;
import java.util.Optional;

/**
 * The format of a system's node logs, which reports use to merge them. A system's provider implements this if its logs
 * are structured, or if they refer to nodes by ID. Implementations must be thread-safe.
 */
public interface LogFormat {
    /** The format of plain text logs, as {@link LogLine#ofText} parses them. */
    LogFormat TEXT = new LogFormat() {};

    /**
     * Parses a line. It may be truncated or come from any program that a node runs, so fall back to {@link
     * LogLine#ofText}, which is the default.
     */
    default LogLine parseLine(String line) {
        return LogLine.ofText(line);
    }

    /**
     * Returns the ID of the member that wrote this line, if the line states it. Reports replace the ID with the node's
     * name wherever it occurs as a word. Called for every line, so it must be fast. Empty by default.
     */
    default Optional<String> localMemberId(String line) {
        return Optional.empty();
    }

    /**
     * Returns the event that a line reports, if any. Reports list the last events before a violation, and known bugs
     * are recognized by them. Called for every line, so it must be fast. Empty by default.
     */
    default Optional<NodeEvent.Kind> event(String line) {
        return Optional.empty();
    }

    /** Returns a lease ID as the system's logs and tools print it. Decimal by default, as in the history. */
    default String formatLeaseId(long id) {
        return Long.toString(id);
    }

    /** Returns the provider's implementation, or {@link #TEXT} if it has none. */
    static LogFormat of(Object provider) {
        return provider instanceof LogFormat format ? format : TEXT;
    }
}
