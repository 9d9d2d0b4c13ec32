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
        SHORTFALL,
        /** A run of a campaign ended without a verdict. Like all that follow, its reason needs no label. */
        NO_VERDICT,
        /** Other runs on the same machine may have made a run miss a deadline. */
        STARVED,
        /** A run of a campaign may have found something that it could not report. */
        LOST_RESULT,
        /** A campaign has not shown that it can detect a seeded bug. */
        NO_CANARY,
        /** A campaign has more inconclusive runs than it tolerates, or a target without any other. */
        INCONCLUSIVE_RUNS,
        /** A recorded history is missing, or could not be loaded within the time or the memory. */
        HISTORY,
        /** A history file is malformed. */
        READER;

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
        return kind.compareTo(Kind.SHORTFALL) >= 0 ? reason : kind.id() + ": " + reason;
    }
}
