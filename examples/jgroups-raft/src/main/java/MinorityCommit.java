import io.schism.api.bugs.Symptom;
import io.schism.api.bugs.Violation;
import io.schism.checkers.Anomaly;
import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.history.Operation;
import io.schism.results.RecordedCall;
import io.schism.results.RoleChange;
import io.schism.results.RunRecord;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The symptom of a leader that commits without a majority: from then on, the cluster has two histories. */
final class MinorityCommit implements Symptom {
    private static final Set<String> WRITES = Set.of("put", "delete");

    /** The anomalies that the store workload reports when two histories use the same revisions. */
    private static final Set<Anomaly> ANOMALIES = Set.of(
            Anomaly.LOST_WRITE,
            Anomaly.MISSED_EVENTS,
            Anomaly.MISSING_EVENT,
            Anomaly.REPLICAS_DIVERGED,
            Anomaly.REVISION_USED_TWICE,
            Anomaly.STALE_READ,
            Anomaly.TORN_WRITE,
            Anomaly.UNEXPECTED_WRITE,
            Anomaly.WATCHES_DIVERGED,
            Anomaly.WRITE_OUT_OF_ORDER,
            Anomaly.WRONG_EVENT,
            Anomaly.WRONG_LIST,
            Anomaly.WRONG_RESPONSE);

    @Override
    public boolean resembles(Violation violation) {
        return ANOMALIES.contains(violation.anomaly());
    }

    /** Requires a write that cannot have reached a majority, because other bugs cause the same anomalies. */
    @Override
    public Optional<String> missingEvidence(Violation violation, int total) {
        if (!resembles(violation)) {
            return Symptom.unexplained(violation);
        }
        RunRecord run = violation.run();
        long observed = violation.evidence().completedAt().orElse(Long.MAX_VALUE);
        boolean found = RecordedCall.of(run.history()).stream()
                .filter(call -> call.outcome() == Operation.Type.OK
                        && WRITES.contains(call.invocation().f()))
                .filter(write -> write.invocation().time() < observed)
                .anyMatch(write -> isolated(run, write) || deposed(run, write));
        return found ? Optional.empty() : Optional.of("no isolated or stale leader had acknowledged a write");
    }

    /** Returns whether the node could exchange messages with no other node while it served the write. */
    private static boolean isolated(RunRecord run, RecordedCall write) {
        String node = run.info().nodeOf(write.invocation().process());
        List<List<String>> cut = run.faults().stream()
                .filter(fault -> fault.verified() && covers(fault, write))
                .flatMap(fault -> fault.cut().stream())
                .toList();
        return run.info().nodes().stream()
                .filter(other -> !other.equals(node))
                .allMatch(other -> cut.contains(List.of(node, other)) || cut.contains(List.of(other, node)));
    }

    private static boolean covers(FaultPeriod fault, RecordedCall call) {
        return fault.begun() != null
                && fault.begun() < call.invocation().time()
                && (fault.healed() == null || call.completion().time() < fault.healed());
    }

    /** Returns whether the node served the write as leader, although a later term already had one. */
    private static boolean deposed(RunRecord run, RecordedCall write) {
        String node = run.info().nodeOf(write.invocation().process());
        return run.roles().stream()
                .filter(change -> change.node().equals(node)
                        && change.since() < write.completion().time())
                .reduce((earlier, later) -> later)
                .filter(last -> last.role() == RoleChange.Role.LEADER)
                .filter(last -> run.roles().stream()
                        .anyMatch(election -> election.role() == RoleChange.Role.LEADER
                                && election.term() > last.term()
                                && election.time() < write.invocation().time()))
                .isPresent();
    }
}
