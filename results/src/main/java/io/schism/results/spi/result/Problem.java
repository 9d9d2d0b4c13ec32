package io.schism.results.spi.result;

import java.util.Locale;
import java.util.Optional;

/**
 * Something that kept a test from being complete, and that is no finding. A result with a problem is never valid.
 * Immutable.
 *
 * @param reason what happened, as a clause
 * @param after the undecided checker that may explain it, and is therefore listed first; empty if there is none
 */
public record Problem(Kind kind, String reason, Optional<String> after) {
    /** What went wrong. */
    public enum Kind {
        /** The harness could not finish the run. */
        HARNESS,
        /** Contact with the environment was lost. */
        ENVIRONMENT,
        /** The engine aborted the workload. */
        ENGINE,
        /** The run was stopped before its time. */
        STOPPED,
        /** The cluster did not recover from the faults. */
        RECOVERY,
        /** The workload could not do its work. */
        WORKLOAD,
        /** A file of the run could not be written, as on a full disk. */
        STORAGE,
        /** Anything else that was not tested or not decided. Its reason needs no label. */
        SHORTFALL;

        /** Returns the name in files and messages. */
        public String id() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Creates a problem that no checker explains. */
    public Problem(Kind kind, String reason) {
        this(kind, reason, Optional.empty());
    }

    /** Returns a {@link Kind#SHORTFALL}. */
    public static Problem shortfall(String reason) {
        return new Problem(Kind.SHORTFALL, reason);
    }

    /** Returns the reason, labeled with its kind. */
    public String describe() {
        return kind == Kind.SHORTFALL ? reason : kind.id() + ": " + reason;
    }
}
