package io.schism.ratis.spi.node;

import io.schism.api.application.ContractViolation;
import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * What Ratis requires of a state machine that takes or installs a snapshot. Nodes and the check without a cluster both
 * apply these rules. Thread-safe.
 */
public final class SnapshotRules {
    static final String FAILED = "snapshot-failed";
    static final String AHEAD = "snapshot-ahead";
    static final String REGRESSED = "snapshot-regressed";
    static final String UNREPORTED = "unreported-snapshot";

    private SnapshotRules() {}

    /** Returns the index after which Ratis would replay the log, or -1. */
    public static long latestIndex(StateMachine stateMachine) {
        return indexOf(stateMachine.getLatestSnapshot());
    }

    private static long indexOf(@Nullable SnapshotInfo snapshot) {
        return snapshot == null ? RaftLog.INVALID_LOG_INDEX : snapshot.getIndex();
    }

    /** Returns the violation for an exception of {@code takeSnapshot} that Ratis only logs. */
    public static ContractViolation failedToTake(IOException failure) {
        ContractViolation violation = new ContractViolation(
                FAILED,
                "takeSnapshot() threw " + failure.toString().lines().findFirst().orElse("")
                        + ", so Ratis cannot purge the log; fix the cause, or return -1 to skip a snapshot");
        violation.initCause(failure);
        return violation;
    }

    /**
     * Checks the result of {@code takeSnapshot}.
     *
     * @param index the returned index, which is negative if the snapshot was skipped
     * @param previous the index of the previous snapshot, or -1
     * @param applied the last index that the state machine has received
     */
    public static Optional<ContractViolation> afterTake(
            StateMachine stateMachine, long index, long previous, long applied) {
        if (index < 0) {
            return Optional.empty();
        }
        String returned = "takeSnapshot() returned index " + index;
        if (index > applied) {
            return violation(
                    AHEAD,
                    returned + ", but the applied index is " + applied
                            + "; return the last index that the snapshot contains");
        }
        if (index < previous) {
            return violation(
                    REGRESSED,
                    returned + " after a snapshot at index " + previous
                            + "; call setLastAppliedTermIndex when you load a snapshot");
        }
        long latest = latestIndex(stateMachine);
        if (index > 0 && latest < index) {
            return violation(
                    UNREPORTED,
                    returned + ", so Ratis may purge the log, but " + describeLatest(latest)
                            + "; override getStateMachineStorage(), and call updateLatestSnapshot after each snapshot");
        }
        return Optional.empty();
    }

    /** Checks a state machine whose {@code pause} has returned. */
    public static Optional<ContractViolation> afterPause(StateMachine stateMachine) {
        LifeCycle.State state = stateMachine.getLifeCycleState();
        if (state == LifeCycle.State.PAUSED) {
            return Optional.empty();
        }
        return violation(
                "not-paused",
                "getLifeCycleState() is " + state + " after pause(), but Ratis requires PAUSED;"
                        + " transition getLifeCycle() to PAUSING and PAUSED in pause,"
                        + " and call its startAndTransition in initialize and reinitialize");
    }

    /**
     * Checks the snapshot that a state machine reports after {@code reinitialize}.
     *
     * @param installed a lower bound for the index of the installed snapshot
     */
    public static Optional<ContractViolation> afterInstall(@Nullable SnapshotInfo latest, long installed) {
        if (indexOf(latest) >= installed) {
            return Optional.empty();
        }
        return violation(
                UNREPORTED,
                "a newer snapshot was installed, but " + describeLatest(indexOf(latest))
                        + "; call loadLatestSnapshot() in reinitialize()");
    }

    private static String describeLatest(long index) {
        return "getLatestSnapshot() returns " + (index < 0 ? "no snapshot" : "index " + index);
    }

    private static Optional<ContractViolation> violation(String rule, String message) {
        return Optional.of(new ContractViolation(rule, message));
    }
}
