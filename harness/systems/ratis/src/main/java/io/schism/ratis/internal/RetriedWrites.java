package io.schism.ratis.internal;

import io.schism.api.bugs.Violation;
import io.schism.checkers.history.FaultPeriod.Family;
import io.schism.results.NodeEvent;
import io.schism.results.RoleChange;
import io.schism.results.RunRecord;
import io.schism.workloads.spi.LibraryAnomalies.InFlight;
import java.util.function.BiPredicate;

/** The ways in which the retries of {@code RaftClient} are known to go wrong at a leader that is elected meanwhile. */
final class RetriedWrites {
    private RetriedWrites() {}

    /** Returns whether a leader was elected while the writes were in flight. It rejects writes until it is ready. */
    static boolean electedInFlight(Violation violation) {
        return elected(violation, (writes, election) -> true);
    }

    /** Returns whether that leader had loaded a snapshot since the first attempt, so that its retry cache may lack it. */
    static boolean electedFromSnapshot(Violation violation) {
        return elected(
                violation,
                (writes, election) ->
                        loadedSnapshot(violation.run(), election.node(), writes.fromNanos(), election.time()));
    }

    private static boolean elected(Violation violation, BiPredicate<InFlight, RoleChange> explains) {
        return violation.evidence().details(InFlight.class).stream()
                .anyMatch(writes -> violation.run().roles().stream()
                        .filter(change -> change.role() == RoleChange.Role.LEADER)
                        .filter(election ->
                                writes.fromNanos() <= election.time() && election.since() <= writes.toNanos())
                        .anyMatch(election -> explains.test(writes, election)));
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
