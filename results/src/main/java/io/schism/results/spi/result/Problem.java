package io.schism.results.spi.result;

import io.schism.checkers.CheckResult;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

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
        /** The operations after a failure of the harness, or after a partially injected fault, were not checked. */
        CUTOFF,
        /** An episode in lock-step got stuck, or had a message that could not be decoded. */
        LOCK_STEP,
        /** Anything else that was not tested or not decided. */
        SHORTFALL,
        /** A run of a campaign ended without a verdict. */
        NO_VERDICT,
        /** Other runs on the same machine may have made a run miss a deadline. */
        STARVED,
        /** A run of a campaign may have found something that it could not report. */
        LOST_RESULT,
        /** The checkers of a campaign have accepted a planted violation. */
        NO_CANARY,
        /** A campaign has more inconclusive runs than it tolerates, or a target without any other. */
        INCONCLUSIVE_RUNS,
        /** A recorded history is missing or has changed, or could not be loaded within the time or the memory. */
        HISTORY,
        /** A history file is malformed or ambiguous, or fits no model. */
        READER;

        /** Returns the name in files and messages. */
        public String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /** Returns whether it names the part of a run that went wrong, which the reason then does not. */
        private boolean isLabel() {
            return switch (this) {
                case HARNESS, ENVIRONMENT, ENGINE, STOPPED, RECOVERY, WORKLOAD, STORAGE, CUTOFF, LOCK_STEP -> true;
                case SHORTFALL, NO_VERDICT, STARVED, LOST_RESULT, NO_CANARY, INCONCLUSIVE_RUNS, HISTORY, READER ->
                    false;
            };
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

    /**
     * Returns the problem of a run that an entry in a list of checkers stands for, if any.
     *
     * @param before the checkers that precede it
     */
    public static Optional<Problem> listedAs(CheckResult entry, List<CheckResult> before) {
        Optional<String> after = before.reversed().stream().findFirst().map(CheckResult::checker);
        return Stream.of(Kind.values())
                .filter(kind -> kind.isLabel() || kind == Kind.SHORTFALL)
                .map(kind -> new Problem(kind, entry.reason(), after.filter(_ -> kind != Kind.STORAGE)))
                .filter(problem -> problem.entry().equals(entry))
                .findFirst();
    }

    /** Returns its entry in a list of checkers. */
    public CheckResult entry() {
        return CheckResult.unknown(kind.id(), reason);
    }

    /** Returns the reason, labeled with its kind if it needs that. */
    public String describe() {
        return kind.isLabel() ? kind.id() + ": " + reason : reason;
    }
}
