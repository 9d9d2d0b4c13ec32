package io.schism.ratis.internal;

import io.schism.api.bugs.Symptom;
import io.schism.api.bugs.Violation;
import io.schism.checkers.Anomaly;
import io.schism.checkers.history.FaultPeriod.Family;
import io.schism.results.NodeEvent;
import io.schism.results.RoleChange;
import io.schism.results.RunRecord;
import io.schism.workloads.spi.LibraryAnomalies;
import io.schism.workloads.spi.LibraryAnomalies.InFlight;

/** The ways in which the retries of {@code RaftClient} are known to go wrong at a leader that is elected meanwhile. */
enum RetriedWrites implements Symptom {
    /** The new leader restarted or installed a snapshot after the first attempt, so its retry cache may lack it. */
    APPLIED_TWICE(LibraryAnomalies.DUPLICATE_WRITE),
    /** Any new leader rejects writes until it is ready. */
    REORDERED(LibraryAnomalies.REORDERED_WRITES);

    @SuppressWarnings("ImmutableEnumChecker") // immutable, but not annotated
    private final Anomaly anomaly;

    RetriedWrites(Anomaly anomaly) {
        this.anomaly = anomaly;
    }

    @Override
    public boolean resembles(Violation violation) {
        return violation.anomaly().equals(anomaly)
                && violation
                        .evidence()
                        .details(InFlight.class)
                        .filter(writes -> explains(violation.run(), writes))
                        .isPresent();
    }

    private boolean explains(RunRecord run, InFlight writes) {
        return run.roles().stream()
                .filter(change -> change.role() == RoleChange.Role.LEADER)
                .filter(elected -> writes.fromNanos() <= elected.time() && elected.since() <= writes.toNanos())
                .anyMatch(elected ->
                        this == REORDERED || loadedSnapshot(run, elected.node(), writes.fromNanos(), elected.time()));
    }

    private static boolean loadedSnapshot(RunRecord run, String node, long from, long to) {
        return run.faults().stream()
                        .anyMatch(fault -> fault.is(Family.KILL, Family.TERMINATE, Family.POWER, Family.RESTART)
                                && fault.targets().contains(node)
                                && fault.overlaps(from, to))
                || run.events().stream()
                        .anyMatch(event -> event.kind() == NodeEvent.Kind.SNAPSHOT_INSTALLED
                                && event.node().equals(node)
                                && from <= event.time()
                                && event.time() <= to);
    }
}
