package io.schism.etcd.internal.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.control.Link;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.cluster.Diagram;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.NodeEvent;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LeaseExpiryCauseTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final List<Link> AROUND_N3 =
            List.of(new Link("n1", "n3"), new Link("n2", "n3"), new Link("n3", "n1"), new Link("n3", "n2"));
    private static final Map<String, Long> LEASE = Map.of("lease", 7L, "seconds", 6L);
    private final List<Operation> operations = new ArrayList<>();
    private final List<FaultPeriod> faults = new ArrayList<>();
    private final List<RoleChange> roles = new ArrayList<>();
    private final List<NodeEvent> events = new ArrayList<>();

    @Test
    void blamesTheNodeThatLoggedRevocationsAndNotTheOneWithTheLastFault() {
        faults.add(fault("pause", 7.9, 13.3, List.of("n2"), List.of("n2"), List.of(), ""));
        faults.add(fault("partition", 15, 19, List.of("n3"), List.of(), AROUND_N3, ""));
        roles.addAll(List.of(
                role("n2", 1, Role.LEADER, 2),
                role("n3", 9, Role.LEADER, 3),
                role("n2", 13.3, Role.FOLLOWER, 3),
                role("n3", 16.5, Role.FOLLOWER, 3),
                role("n1", 16.6, Role.LEADER, 4)));
        call(0, 19.5, 19.6, "renew", LEASE);
        call(0, 20.4, 20.5, "changes", Map.of());
        call(0, 7, 7.1, "grant", LEASE);
        call(0, 14, 14.1, "renew", LEASE);
        Explained timingOnly = diagram();
        assertThat(timingOnly.cause()).isEmpty();
        assertThat(timingOnly.facts()).hasSize(3).last().asString().contains("on n2", "\"pause\" at 7.900 s");

        events.add(new NodeEvent("n2", NodeEvent.Kind.REVOCATION_FAILED, nanos(20.3), 16, "n2.log:9"));

        Explained logged = diagram();
        assertThat(logged.cause())
                .startsWith("n2 believed that it led term 2 until 13.3 s")
                .contains("due at 13.0 s", "logged 16 failed lease revocations at 20.300 s (n2.log:9)")
                .doesNotContain("partition");
        assertThat(logged.facts().get(0)).startsWith("Last events on n2");
    }

    private void call(int process, double from, double to, String f, Object value) {

        operations.add(operation(process, from, Type.INVOKE, f, null));
        operations.add(operation(process, to, Type.OK, f, value));
    }

    private Operation operation(int process, double time, Type type, String f, @Nullable Object value) {
        return new Operation(operations.size(), nanos(time), process, type, f, null, value, null);
    }

    private Explained diagram() {
        Evidence evidence =
                new Evidence(Anomaly.LEASE_EXPIRED_EARLY, "", "", operations.subList(0, 4), Map.of("lease", 7L), null);
        RunInfo info =
                new RunInfo("w", "s", "local", NODES, 3, 1, Instant.EPOCH, null, null, List.of(), Map.of(), Map.of());
        RunRecord run = new RunRecord(
                info,
                History.of(operations),
                faults,
                CheckResult.invalid("c", "", Map.of(), List.of(evidence)),
                List.of(),
                roles);
        RunRecord logged = run.withEvents(events);
        return Explained.of(logged.withCause(LeaseExpiryCause.of(logged, evidence)));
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
                StoredEffects.byName(family, ""),
                family,
                new FaultPeriod.Reach(
                        targets, down, cut.stream().map(Link::ends).toList()),
                new FaultPeriod.Timing(null, nanos(from), nanos(to), null, 0),
                new FaultPeriod.MeasuredEffect(true, evidence, Map.of()),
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
