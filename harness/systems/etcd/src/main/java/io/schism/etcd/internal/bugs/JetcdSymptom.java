package io.schism.etcd.internal.bugs;

import static io.schism.etcd.internal.bugs.EtcdSymptom.unless;

import io.schism.api.bugs.Symptom;
import io.schism.api.bugs.Violation;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.workloads.spi.LibraryAnomalies;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The symptoms of the known bugs of jetcd in the {@code application} workload. */
enum JetcdSymptom implements Symptom {
    /** A member cleans up after an abandoned attempt of {@code lock}, and deletes the key of the retry. */
    LOCK_KEY_DELETED("build the client with retryMaxAttempts(0), and revoke the lease when lock() fails"),
    /** The key of a failed {@code lock} or {@code campaign} remains. */
    KEY_LEFT_BEHIND("revoke the lease when lock() or campaign() fails"),
    /** A watch resumes at the revision of its confirmation, although it had not caught up. */
    BACKLOG_SKIPPED("close a watch in onError, and start a new one after the last revision it delivered"),
    /** A watch without a start revision resumes at the revision of its confirmation, instead of after it. */
    RESUMED_TOO_EARLY("give every watch a start revision");

    /** How long after a fault a member may still clean up, in nanoseconds. etcd's request timeout is 7 s. */
    private static final long CLEANUP = TimeUnit.SECONDS.toNanos(10);

    /** How an application avoids the bug. */
    final String workaround;

    JetcdSymptom(String workaround) {
        this.workaround = workaround;
    }

    @Override
    public boolean resembles(Violation violation) {
        Anomaly anomaly = violation.anomaly();
        return switch (this) {
            case LOCK_KEY_DELETED ->
                anomaly.equals(LibraryAnomalies.TWO_HOLDERS) || anomaly.equals(LibraryAnomalies.LOST_LOCK);
            case KEY_LEFT_BEHIND ->
                anomaly.equals(LibraryAnomalies.ORPHANED_LOCK_KEY)
                        || anomaly.equals(LibraryAnomalies.ORPHANED_CANDIDATE_KEY);
            case BACKLOG_SKIPPED -> anomaly.equals(LibraryAnomalies.MISSED_EVENT);
            case RESUMED_TOO_EARLY -> anomaly.equals(LibraryAnomalies.EARLY_EVENT);
        };
    }

    @Override
    public Optional<String> missingEvidence(Violation violation, int total) {
        if (!resembles(violation)) {
            return Symptom.unexplained(violation);
        }
        Evidence evidence = violation.evidence();
        return switch (this) {
            case LOCK_KEY_DELETED ->
                unless(
                                evidence.details(LibraryAnomalies.HolderKey.class)
                                        .filter(LibraryAnomalies.HolderKey::keyDeleted)
                                        .isPresent(),
                                "no holder's key was deleted")
                        .or(() -> unless(calls(violation, "lock"), "jetcd does not retry a campaign"))
                        .or(() -> unless(followsFault(violation), "no fault made jetcd retry"));
            case KEY_LEFT_BEHIND -> unless(followsFault(violation), "no fault made the call fail");
            case BACKLOG_SKIPPED, RESUMED_TOO_EARLY ->
                unless(
                        evidence.details(LibraryAnomalies.Resumption.class)
                                .flatMap(LibraryAnomalies.Resumption::resumedAt)
                                .equals(Optional.of("created")),
                        "the watch did not resume at the revision of a confirmation");
        };
    }

    private static boolean calls(Violation violation, String function) {
        return violation.evidence().operations().stream()
                .anyMatch(operation -> operation.f().equals(function));
    }

    /** Returns whether a fault was active during the calls of the evidence, or shortly before. */
    private static boolean followsFault(Violation violation) {
        long first = violation.evidence().operations().get(0).time();
        return violation.run().faults().stream()
                .anyMatch(fault -> fault.start() < violation.time() && fault.endOr(Long.MAX_VALUE) > first - CLEANUP);
    }
}
