package io.schism.core.internal.cause;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.spi.Records;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.control.Link;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.cluster.Diagram;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.Incident;
import io.schism.results.spi.run.NodeEvent;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests each {@link Cause} rule on a run that it explains and on a run that lacks one of its preconditions. Processes
 * 0, 1 and 2 use n1, n2 and n3.
 */
class CauseTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final List<Link> AROUND_N3 =
            List.of(new Link("n1", "n3"), new Link("n2", "n3"), new Link("n3", "n1"), new Link("n3", "n2"));
    private static final Map<String, @Nullable Object> STALE = Records.toJson(new Linearizable.Proof(
            null,
            Optional.empty(),
            List.of(4L),
            List.of(List.of(new Linearizable.Step(0, 3L), new Linearizable.Step(2, 4L))),
            3,
            3,
            true));

    private final List<Operation> operations = new ArrayList<>();
    private final List<FaultPeriod> faults = new ArrayList<>();
    private final List<RoleChange> roles = new ArrayList<>();
    private final List<NodeEvent> events = new ArrayList<>();

    @Test
    void explainsPartitionedStaleLeader() {
        faults.add(fault("partition", 18.4, 23, List.of("n3"), List.of(), AROUND_N3, ""));
        replaceLeader(19.7, 22.5);
        staleReadOn(2);
        call(2, 22.1, 22.3, "read", 3L);

        assertThat(cause("nonlinearizable", STALE, Map.of("read", "linearizable")))
                .isEqualTo("n3 was partitioned at 18.4 s, n1 led term 3 from 19.7 s,"
                        + " n3 still served reads as leader of term 2 until 22.3 s.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pause", "suspend"})
    void explainsPausedStaleLeader(String family) {
        faults.add(fault(family, 18.4, 21, List.of("n3"), List.of("n3"), List.of(), ""));
        replaceLeader(19.7, 21.6);
        staleReadOn(2);

        assertThat(cause("nonlinearizable", STALE, Map.of()))
                .isEqualTo("n3 was paused from 18.4 s to 21.0 s, n1 led term 3 from 19.7 s,"
                        + " n3 served the read as leader of term 2 at 21.5 s.");
    }

    @Test
    void findsNoSuccessorWhenTermsRegress() {
        roles.add(role("n3", 1, Role.LEADER, 9));
        roles.add(role("n3", 5, Role.LEADER, 8));
        call(0, 0.1, 0.2, "read", 4L);
        call(2, 21, 21.5, "read", 3L);

        assertThat(cause("stale-read", Map.of(), Map.of())).isEmpty();
    }

    @Test
    void explainsStaleLeaderWhenEvidenceIncludesAppliedWrite() {
        replaceLeader(19.7, 22.5);
        call(0, 10, 10.5, "put", Map.of("at", 7L));
        call(2, 21, 21.5, "get", Map.of("at", 7L));
        assertThat(cause("stale-read", Map.of(), Map.of())).contains("as leader of term 2");

        operations.set(1, new Operation(1, nanos(10.5), 0, Type.OK, "put", 1L, Map.of("at", 8L), null));
        assertThat(cause("stale-read", Map.of(), Map.of()))
                .as("the missing write is from the leader's own term")
                .isEmpty();
    }

    @Test
    void explainsStaleLeaderWhenReadGoesThroughFollower() {
        replaceLeader(19.7, 22.5);
        staleReadOn(1);

        assertThat(cause("nonlinearizable", STALE, Map.of("read", "default")))
                .isEqualTo("n1 led term 3 from 19.7 s,"
                        + " n2 served the read at 21.5 s with the response from n3, the leader of term 2.");
        assertThat(cause("nonlinearizable", STALE, Map.of("read", "linearizable")))
                .isEqualTo(
                        "n1 led term 3 from 19.7 s,"
                                + " n2 served the read at 21.5 s after consulting n3, which still believed that it led term 2.");
    }

    @Test
    void explainsStaleLeaderThatStepsDownBeforeResponding() {
        replaceLeader(19.7, 21.2);
        staleReadOn(2);

        assertThat(cause("nonlinearizable", STALE, Map.of()))
                .isEqualTo(
                        "n1 led term 3 from 19.7 s, n3 still believed that it led term 2 when the read was sent at 21.0 s.");
    }

    @Test
    void findsTheStaleReadInATransaction() {
        replaceLeader(19.7, 22.5);
        call(0, 20, 20.5, "txn", List.of(List.of("append", 1L, 4L)));
        call(2, 21, 21.5, "txn", List.of(List.of("r", 1L, List.of())));

        assertThat(cause("G-single-item-realtime", cycle(List.of(2L, 0L), "rw", "realtime"), Map.of()))
                .isEqualTo("n1 led term 3 from 19.7 s, n3 served the read as leader of term 2 at 21.5 s.");
        assertThat(cause("G-single", cycle(List.of(2L, 0L), "rw", "wr"), Map.of()))
                .isEmpty();
    }

    @Test
    void findsTheReadThatMissesAnObservedWriteWhichIsAcknowledgedLater() {
        replaceLeader(19.7, 22.5);
        call(0, 20, 20.5, "txn", List.of(List.of("r", 1L, List.of(4L))));
        call(2, 21, 21.5, "txn", List.of(List.of("r", 1L, List.of())));
        call(1, 19, 24, "txn", List.of(List.of("append", 1L, 4L)));
        String stale = "n1 led term 3 from 19.7 s, n3 served the read as leader of term 2 at 21.5 s.";

        assertThat(cause("G-single-item-realtime", cycle(List.of(2L, 4L, 0L), "rw", "wr", "realtime"), Map.of()))
                .isEqualTo(stale);
        assertThat(cause("G-single-item-realtime", cycle(List.of(0L, 2L, 4L), "realtime", "rw", "wr"), Map.of()))
                .isEqualTo(stale);
        assertThat(cause("G-single-item-realtime", cycle(List.of(2L, 4L, 0L), "rw", "realtime", "wr"), Map.of()))
                .isEmpty();
        assertThat(cause("G2-item-realtime", cycle(List.of(2L, 4L, 0L), "rw", "rw", "realtime"), Map.of()))
                .isEmpty();
    }

    private static Map<String, @Nullable Object> cycle(List<Long> transactions, String... steps) {
        return Map.of("transactions", transactions, "failing", -1L, "steps", List.of(steps));
    }

    @Test
    void findsNoCauseWhenLeaderIsReplacedAfterResponse() {
        replaceLeader(21.6, 22.5);
        staleReadOn(2);

        assertThat(cause("nonlinearizable", STALE, Map.of())).isEmpty();
    }

    @Test
    void findsNoCauseWhenMissingWritePrecedesElection() {
        replaceLeader(21.2, 22.5);
        staleReadOn(2);

        assertThat(cause("nonlinearizable", STALE, Map.of()))
                .as("the write was acknowledged at 20.5 s, before the new leader was elected")
                .isEmpty();
    }

    /** Raft terms restart when the cluster is restored from a backup, so n1's term 5 does not supersede n3's term 2. */
    @Test
    void findsNoCauseAcrossRestore() {
        roles.add(role("n3", 3, Role.LEADER, 2));
        roles.add(role("n1", 13, Role.LEADER, 5));
        staleReadOn(2);
        assertThat(cause("nonlinearizable", STALE, Map.of())).contains("n1 led term 5 from 13.0 s");

        for (String phase : List.of("begun", "healed")) {
            operations.add(operation(Operation.NEMESIS, 12.5, Type.INFO, "restore", Map.of("id", 1L, "phase", phase)));
        }

        assertThat(cause("nonlinearizable", STALE, Map.of())).isEmpty();
    }

    @Test
    void findsNoCauseWhenValueWasNeverWritten() {
        replaceLeader(19.7, 22.5);
        call(0, 20, 20.5, "write", 4L);
        call(2, 21, 21.5, "read", 77L);

        assertThat(cause("nonlinearizable", STALE, Map.of())).isEmpty();
    }

    @Test
    void explainsSerializableReadFromLocalState() {
        faults.add(fault("partition", 18.4, 23, List.of("n3"), List.of(), AROUND_N3, ""));
        staleReadOn(2);

        assertThat(cause("nonlinearizable", STALE, Map.of("read", "serializable")))
                .isEqualTo("n3 was partitioned at 18.4 s and then served the read at 21.5 s from stale local"
                        + " state: serializable reads do not consult a quorum.");
        assertThat(cause("nonlinearizable", STALE, Map.of("read", "linearizable")))
                .isEmpty();
    }

    @Test
    void explainsWriteLostInPowerFailure() {
        faults.add(powerFailure(Map.of("n1", 63_024L, "n2", 50_616L, "n3", 0L)));
        lostElement();

        assertThat(cause("lost", Map.of(), Map.of()))
                .isEqualTo("n1, n2 and n3 lost power at 20.8 s and lost their unsynced writes; key 1: add 4,"
                        + " acknowledged at 20.5 s, was never seen again.");
    }

    @Test
    void explainsRevisionReusedAfterPowerFailure() {
        call(0, 20, 20.5, "changes", "a");
        call(1, 21, 21.5, "changes", "b");
        assertThat(cause("watches-diverged", Map.of("revision", 49L), Map.of())).isEmpty();

        faults.add(powerFailure(Map.of("n1", 7L, "n2", 8L, "n3", 9L)));
        assertThat(cause("watches-diverged", Map.of("revision", 49L), Map.of()))
                .isEqualTo("n1, n2 and n3 lost power at 20.8 s and lost their unsynced writes; revision 49, observed at"
                        + " 20.5 s, held a different change at 21.5 s.");
    }

    @Test
    void findsNoCauseUnlessMajorityLostData() {
        lostElement();
        faults.add(powerFailure(Map.of("n1", 0L, "n2", 0L, "n3", 0L)));
        faults.add(powerFailure(Map.of("n1", 9L)));

        assertThat(cause("lost", Map.of(), Map.of())).isEmpty();
    }

    @Test
    void explainsStalledLockHolder() {
        call(0, 1, 1.1, "acquire", 7L);
        call(1, 3.2, 3.3, "acquire", 8L);
        call(1, 3.4, 3.5, "use", Map.of("token", 8L));
        call(0, 4.6, 4.7, "use", Map.of("token", 7L));

        assertThat(cause("stale-token-accepted", Map.of(), Map.of()))
                .isEqualTo(
                        "Process 0 acquired the lock at 1.1 s and then stalled until 4.6 s; meanwhile, at 3.3 s, process 1"
                                + " acquired it, and process 0 continued as if it still held it.");
    }

    @Test
    void findsTheClientThatLostTheLockWhileItWasBusy() {
        call(0, 1, 1.1, "acquire", 7L);
        call(1, 2, 3.3, "acquire", 8L);
        call(0, 1.2, 3.5, "use", Map.of("token", 7L));
        operations.add(operation(0, 3.6, Type.INVOKE, "release", null));
        operations.add(operation(0, 3.7, Type.FAIL, "release", null));

        assertThat(cause("lock-held-twice", Map.of(), Map.of()))
                .isEqualTo("Process 0 acquired the lock at 1.1 s, but had lost it when it released it at 3.6 s;"
                        + " process 1 had acquired it at 3.3 s.");
    }

    @Test
    void findsNoCauseWhenHolderDidNotStall() {
        call(0, 1, 1.1, "acquire", 7L);
        call(1, 1.2, 1.3, "acquire", 8L);
        call(1, 1.4, 1.5, "use", Map.of("token", 8L));
        call(0, 1.6, 1.7, "use", Map.of("token", 7L));

        assertThat(cause("stale-token-accepted", Map.of(), Map.of())).isEmpty();
    }

    @Test
    void listsWhatLastHappenedAtTheNodeAndWhoWroteTheValue() {
        replaceLeader(6, 7);
        roles.add(role("n3", 25, Role.LEADER, 4));
        faults.add(fault("kill", 5, 6.5, List.of("n3"), List.of("n3"), List.of(), ""));
        faults.add(fault("pause", 19, 20, List.of("n2"), List.of("n2"), List.of(), ""));
        events.add(new NodeEvent("n3", NodeEvent.Kind.SNAPSHOT_INSTALLED, nanos(8), 1, "n3.log:1"));
        events.add(new NodeEvent("n3", NodeEvent.Kind.SNAPSHOT_INSTALLED, nanos(9), 1, "n3.log:2"));
        events.add(new NodeEvent("n2", NodeEvent.Kind.SNAPSHOT_INSTALLED, nanos(10), 1, "n2.log:1"));
        staleReadOn(2);
        call(1, 2, 2.5, "write", 3L);
        call(1, 26, 27, "write", 3L);

        Explained diagram = diagram("nonlinearizable", STALE, Map.of());

        assertThat(diagram.cause()).isEmpty();
        assertThat(diagram.facts())
                .containsExactly(
                        "Last events on n3 before 21.500 s: elected in term 2 at 1.000 s; fault \"kill\" at 5.000 s, healed at"
                                + " 6.500 s; became follower in term 3 at 7.000 s; installed a snapshot at 9.000 s (n3.log:2).",
                        "Last request to write 3 to key 1: write 3, sent by process 1 to n2 at 2.000 s, acknowledged at 2.500 s.");
    }

    @Test
    void findsTheTransactionThatAppendedTheLastElementRead() {
        call(2, 0, 1, "txn", List.of(List.of("append", "y", 6L)));
        call(1, 3, 4, "txn", List.of(List.of("r", "x", List.of(4L, 5L)), List.of("r", "y", List.of(6L))));
        call(0, 1, 2, "txn", List.of(List.of("append", "x", 5L)));

        assertThat(diagram("G1a", Map.of(), Map.of()).facts())
                .singleElement()
                .asString()
                .contains("write 5 to key x", "process 0");
    }

    @Test
    void listsWhatHappenedAtANodeBeforeItCrashed() {
        replaceLeader(6, 7);
        Evidence crash = new Incident.Failed(
                        nanos(5),
                        SystemFailure.CRASH,
                        "panic",
                        List.of("n3"),
                        "it exited after a message from n1",
                        Incident.NodeFacts.NONE,
                        List.of())
                .evidence();
        RunInfo info =
                new RunInfo("w", "s", "local", NODES, 3, 1, Instant.EPOCH, null, null, List.of(), Map.of(), Map.of());
        CheckResult result = CheckResult.invalid("c", "", Map.of(), List.of(crash));
        RunRecord run = new RunRecord(info, History.of(operations), faults, result, List.of(), roles);

        assertThat(Diagram.facts(run, nanos(30)))
                .containsExactly("Last events on n3 before 5.000 s: elected in term 2 at 1.000 s.");
    }

    private void replaceLeader(double replaced, double steppedDown) {
        roles.add(role("n3", 1, Role.LEADER, 2));
        roles.add(role("n1", 1, Role.FOLLOWER, 2));
        roles.add(role("n2", 1, Role.FOLLOWER, 2));
        roles.add(role("n1", replaced, Role.LEADER, 3));
        roles.add(role("n3", steppedDown, Role.FOLLOWER, 3));
    }

    private void staleReadOn(int process) {
        call(0, 20, 20.5, "write", 4L);
        call(process, 21, 21.5, "read", 3L);
    }

    private void lostElement() {
        call(0, 20, 20.5, "add", 4L);
        call(1, 21, 21.5, "read", List.of());
    }

    private void call(int process, double from, double to, String f, Object value) {
        boolean asks = Set.of("write", "add", "txn").contains(f);
        operations.add(operation(process, from, Type.INVOKE, f, asks ? value : null));
        operations.add(operation(process, to, Type.OK, f, value));
    }

    private Operation operation(int process, double time, Type type, String f, @Nullable Object value) {
        return new Operation(operations.size(), nanos(time), process, type, f, 1L, value, null);
    }

    /**
     * Returns the description of the cause. The evidence is the first four history events, except for stale-token
     * anomalies, which use later events.
     */
    private String cause(String title, Map<String, @Nullable Object> details, Map<String, String> versions) {
        return diagram(title, details, versions).cause();
    }

    private Explained diagram(String title, Map<String, @Nullable Object> details, Map<String, String> versions) {
        boolean lock = title.contains("token");
        List<Operation> shown = lock ? operations.subList(4, 8) : operations.subList(0, 4);
        Evidence evidence = new Evidence(Anomaly.of(title), "", "", shown, details, null);
        RunInfo info =
                new RunInfo("w", "s", "local", NODES, 3, 1, Instant.EPOCH, null, null, List.of(), Map.of(), versions);
        RunRecord run = new RunRecord(
                info,
                History.of(operations),
                faults,
                CheckResult.invalid("c", "", Map.of(), List.of(evidence)),
                List.of(),
                roles);
        RunRecord logged = run.withEvents(events);
        return Explained.of(logged.withCause(Causes.ofFirst(logged, new KnownBugs() {})));
    }

    private static RoleChange role(String node, double time, Role role, long term) {
        return new RoleChange(node, nanos(time), nanos(time), role, term);
    }

    private static FaultPeriod fault(
            String family,
            double from,
            double to,
            List<String> targets,
            List<String> down,
            List<Link> cut,
            String evidence) {
        return new FaultPeriod(
                1,
                family,
                "",
                family.equals("suspend") ? List.of(Effect.SUSPENDS) : StoredEffects.byName(family, ""),
                family,
                new FaultPeriod.Reach(
                        targets, down, cut.stream().map(Link::ends).toList()),
                new FaultPeriod.Timing(null, nanos(from), nanos(to), null, 0),
                new FaultPeriod.MeasuredEffect(true, evidence, Map.of()),
                "");
    }

    private static FaultPeriod powerFailure(Map<String, Object> lostBytes) {
        List<String> nodes = lostBytes.keySet().stream().sorted().toList();
        return new FaultPeriod(
                1,
                "power",
                "",
                StoredEffects.byName("power", ""),
                "power",
                new FaultPeriod.Reach(nodes, nodes, List.of()),
                new FaultPeriod.Timing(null, nanos(20.8), nanos(20.9), null, 0),
                new FaultPeriod.MeasuredEffect(true, "", lostBytes),
                "");
    }

    private static long nanos(double seconds) {
        return Math.round(seconds * 1e9);
    }

    /** What a report says about a violation. */
    private record Explained(String cause, List<String> facts) {
        static Explained of(RunRecord run) {
            return new Explained(
                    Optional.ofNullable(run.cause()).map(Cause::description).orElse(""), Diagram.facts(run, nanos(30)));
        }
    }
}
