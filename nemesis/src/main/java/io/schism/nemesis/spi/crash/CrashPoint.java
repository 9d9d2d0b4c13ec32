package io.schism.nemesis.spi.crash;

import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.FileOperation.Kind;
import io.schism.nemesis.spi.event.PathPattern;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A step that a node takes in a particular situation, and at which it can be crashed.
 *
 * @param situation what makes the node take the step
 */
public record CrashPoint(Situation situation, Step step) {
    public CrashPoint {
        Objects.requireNonNull(situation, "situation");
        Objects.requireNonNull(step, "step");
    }

    /** What the sweep does to a node, so that it takes steps that are rare otherwise. Cheapest first. */
    public enum Situation {
        /** Nothing but the workload. */
        LOAD,
        DEFRAGMENTATION,
        COMPACTION,
        SNAPSHOT,
        /** The node restarts after a crash. */
        RECOVERY,
        /** The node is a follower, and the leader is isolated. */
        ELECTION,
        /** The node is an isolated leader, and returns with entries that were never committed. */
        STEP_DOWN,
        /** The node returns so far behind that it may need a snapshot. */
        CATCH_UP,
        LOG_ROLL;

        /** Returns the name in reports, such as {@code catch-up}. */
        public String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * A file operation or a log message, without the parts that vary between occurrences.
     *
     * @param operation the file operation, or null for a log message
     * @param pattern a {@link PathPattern}, or the text of the message
     */
    public record Step(@Nullable Kind operation, String pattern) {
        private static final Pattern WORDS = Pattern.compile("\\b[A-Za-z][a-z]{1,30}(?: [A-Za-z]{1,30}\\b){1,5}");

        public Step {
            Objects.requireNonNull(pattern, "pattern");
        }

        static Step of(FileOperation operation) {
            return new Step(operation.kind(), PathPattern.of(operation.path()));
        }

        /** Identifies a log message by its first phrase, which skips the time, level and logger of common formats. */
        static Optional<Step> ofLogLine(String line) {
            Matcher words = WORDS.matcher(line);
            return words.find() ? Optional.of(new Step(null, words.group())) : Optional.empty();
        }

        /** Returns the step in words, such as {@code rename log/#.tmp}. */
        public String describe() {
            return operation == null
                    ? "log \"" + pattern + "\""
                    : operation.id() + " " + (pattern.isEmpty() ? "." : pattern);
        }
    }
}
