package io.schism.ratis.internal;

import io.schism.api.bugs.Symptom;
import io.schism.api.bugs.Violation;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.history.FaultPeriod.Family;
import io.schism.nemesis.Verification;
import io.schism.results.Incident;
import io.schism.results.Incident.LoggedError;
import io.schism.results.Incident.StallKind;
import io.schism.results.RoleChange;
import java.io.EOFException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The ways in which a single server of Ratis is known to stop making progress. */
enum StuckServer implements Symptom {
    /** The server exits at startup, because it cannot read its snapshot. */
    LOST_SNAPSHOT,
    /** The server installed a snapshot, kept it, and applied nothing after it. */
    AFTER_SNAPSHOT,
    /** In lock-step, a follower closed itself, and its log ends at its snapshot. */
    CLOSED_AFTER_SNAPSHOT,
    /** The group's first leader applied no more than the first entry. */
    FIRST_LEADER,
    /** In lock-step, the leader sent only heartbeats, although its last entry was not committed. */
    IDLE_LEADER,
    /** In lock-step, the leader stopped sending to a listener. */
    IGNORED_LISTENER,
    /** In lock-step, a server won an election, and then failed to set up its state as the leader. */
    FAILED_TAKEOVER,
    /** In lock-step, no server was elected while one refused to vote, because it considered itself to be starting. */
    REFUSED_VOTES,
    /** In lock-step, a server closed itself, and logged an entry of an earlier term as misplaced. */
    CLOSED_ON_OLD_ENTRY;

    private static final String SNAPSHOT_LOADER = "ReplicatedStore.load(";
    private static final Pattern DUPLICATE_APPENDER =
            Pattern.compile("IllegalStateException: Found duplicated element ");
    private static final Pattern STILL_STARTING =
            Pattern.compile("ServerNotReadyException: .* is not in \\[RUNNING]: current state is STARTING");
    private static final Pattern MISPLACED_ENTRY =
            Pattern.compile("IllegalStateException: lastWrittenIndex == (\\d{1,18}), entry == term: (\\d{1,18})");
    private static final Pattern SNAPSHOT_INDEX = Pattern.compile("entire snapshot-(\\d{1,18})");
    private static final Pattern SNAPSHOT_FILE = Pattern.compile("[^/]+/sm/snapshot\\.\\d+_(\\d{1,18})");

    @Override
    public boolean resembles(Violation violation) {
        Incident.Details details =
                violation.evidence().details(Incident.Details.class).orElse(null);
        if (details == null) {
            return false;
        }
        Optional<Long> stalledAt = violation
                .anomaly()
                .systemFailure()
                .filter(SystemFailure.NO_PROGRESS::equals)
                .flatMap(stall -> details.appliedIndex());
        Matcher snapshot = SNAPSHOT_INDEX.matcher(details.lastSnapshot().orElse(""));
        long installed = snapshot.find() ? Long.parseLong(snapshot.group(1)) : -1;
        return switch (this) {
            case LOST_SNAPSHOT ->
                details.exitStatus().isPresent()
                        && details.errors().stream()
                                .anyMatch(error -> error.text().contains(EOFException.class.getName()))
                        && details.log().stream().anyMatch(line -> line.contains(SNAPSHOT_LOADER))
                        && lostSnapshot(violation, 0);
            case AFTER_SNAPSHOT ->
                installed >= 0
                        && stalledAt.filter(applied -> applied <= installed).isPresent()
                        && !lostSnapshot(violation, installed);
            case CLOSED_AFTER_SNAPSHOT -> endsAtSnapshot(violation, details);
            case IDLE_LEADER -> violation.anomaly().equals(StallKind.IDLE_LEADER.anomaly());
            case IGNORED_LISTENER -> violation.anomaly().equals(StallKind.IGNORED_LEARNER.anomaly());
            case FAILED_TAKEOVER ->
                isLeaderless(violation)
                        && first(details.errors().stream(), DUPLICATE_APPENDER).isPresent();
            case REFUSED_VOTES ->
                isLeaderless(violation)
                        && first(details.errors().stream().filter(LoggedError::duringHeal), STILL_STARTING)
                                .isPresent();
            case CLOSED_ON_OLD_ENTRY -> loggedOldEntry(violation, details);
            case FIRST_LEADER ->
                stalledAt.filter(applied -> applied <= 0).isPresent()
                        && violation.run().roles().stream()
                                .filter(change -> change.role() == RoleChange.Role.LEADER)
                                .min(Comparator.comparingLong(RoleChange::term))
                                .filter(first -> List.of(first.node()).equals(violation.nodes()))
                                .isPresent();
        };
    }

    private static boolean isLeaderless(Violation violation) {
        return violation.anomaly().equals(StallKind.NO_LEADER.anomaly());
    }

    private static Optional<Matcher> first(Stream<LoggedError> errors, Pattern start) {
        return errors.map(error -> start.matcher(error.text()))
                .filter(Matcher::lookingAt)
                .findFirst();
    }

    /** Ratis counts entries from 0, and messages count them from 1. */
    private static boolean endsAtSnapshot(Violation violation, Incident.Details details) {
        Optional<Matcher> entry = first(details.errors().stream(), MISPLACED_ENTRY);
        return violation.anomaly().equals(StallKind.MEMBER.anomaly())
                && entry.isPresent()
                && details.snapshotIndex()
                        .equals(Optional.of(Long.parseLong(entry.get().group(1)) + 1));
    }

    private static boolean loggedOldEntry(Violation violation, Incident.Details details) {
        List<String> stalled = violation.nodes();
        Optional<Matcher> entry = first(details.errors().stream(), MISPLACED_ENTRY);
        if (!violation.anomaly().equals(StallKind.MEMBER.anomaly()) || stalled.size() != 1 || entry.isEmpty()) {
            return false;
        }
        long term = Long.parseLong(entry.get().group(2));
        List<RoleChange> roles = violation.run().roles();
        return roles.stream().anyMatch(change -> change.role() == RoleChange.Role.LEADER && change.term() > term)
                && roles.stream()
                        .anyMatch(change -> change.role() == RoleChange.Role.CANDIDATE
                                && stalled.contains(change.node())
                                && (change.term() == term || change.term() == term - 1));
    }

    /** Returns whether the run measured that a snapshot of the server, at or after the index, lost data. */
    private static boolean lostSnapshot(Violation violation, long minIndex) {
        String node = violation.nodes().size() == 1 ? violation.nodes().get(0) : "";
        List<FaultPeriod> earlier = violation.run().faults().stream()
                .filter(fault -> fault.start() <= violation.time())
                .toList();
        long replacedAt = earlier.stream()
                .filter(fault -> fault.is(Family.MEMBERSHIP) && fault.targets().contains(node))
                .mapToLong(FaultPeriod::start)
                .max()
                .orElse(0);
        return earlier.stream()
                .filter(fault -> fault.start() >= replacedAt)
                .flatMap(fault -> fault.measuredOn(node, Verification.LOST_FILES).stream())
                .map(SNAPSHOT_FILE::matcher)
                .anyMatch(file -> file.matches() && Long.parseLong(file.group(1)) >= minIndex);
    }
}
