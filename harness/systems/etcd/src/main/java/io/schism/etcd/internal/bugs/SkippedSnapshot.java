package io.schism.etcd.internal.bugs;

import io.schism.api.bugs.Symptom;
import io.schism.api.bugs.Violation;
import io.schism.checkers.Anomaly;
import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.replica.ReplicaStates;
import io.schism.checkers.spi.replica.ReplicaStates.Reported;
import io.schism.etcd.internal.operator.OperatorViolation;
import io.schism.nemesis.Verification;
import io.schism.results.NodeEvent;
import io.schism.results.RecordedCall;
import io.schism.results.RunRecord;
import io.schism.results.spi.cluster.Roles;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A power failure undoes the rename of a snapshot that a member has finished installing. That member then differs from
 * the others and gives wrong responses, until it installs a snapshot from an intact leader. If it leads itself, its
 * snapshots pass the old data on.
 */
final class SkippedSnapshot implements Symptom {
    private static final String RENAME = ".snap.db to member/snap/db";

    /** A rename becomes durable within five seconds; the rest allows for a busy machine. */
    private static final long UNSYNCED_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The time in which a member has its old data, in nanoseconds since the start of the run. */
    private record Damage(String node, long from, long to) {
        boolean affects(String member, long start, long end) {
            return node.equals(member) && from <= end && start <= to;
        }
    }

    @Override
    public boolean resembles(Violation violation) {
        List<Damage> damages = damages(violation.run());
        if (violation.anomaly().equals(Anomaly.REPLICAS_DIVERGED)) {
            List<Reported> states = violation
                    .evidence()
                    .details(ReplicaStates.class)
                    .map(ReplicaStates::states)
                    .orElse(List.of());
            // A member that has been repaired must get its final hash right.
            List<String> hashed = states.stream()
                    .filter(Reported::finalHash)
                    .map(Reported::node)
                    .toList();
            return othersAgree(
                    states,
                    damages.stream()
                            .filter(damage -> damage.to() == Long.MAX_VALUE || !hashed.contains(damage.node()))
                            .toList());
        }
        Optional<OperatorViolation.Details> views =
                OperatorViolation.details(violation, OperatorViolation.VIEWS_DIVERGED);
        if (views.isPresent()) {
            List<Reported> states = views.get().states().entrySet().stream()
                    .map(view -> new Reported(view.getKey(), view.getValue(), false))
                    .toList();
            return othersAgree(states, visibleAt(views.get().time(), damages));
        }
        Optional<OperatorViolation.Details> alarm = OperatorViolation.details(violation, Anomaly.CORRUPTION_ALARM);
        if (alarm.isPresent()) {
            return !visibleAt(alarm.get().time(), damages).isEmpty();
        }
        // This is less exact than corruptedCalls, and decides only where the history cannot be checked again.
        return violation.evidence().operations().stream()
                .filter(operation -> operation.ofClient() && operation.time() == violation.time())
                .filter(response -> response.type() != Operation.Type.INFO)
                .anyMatch(response ->
                        affected(damages, violation.run().info().nodeOf(response.process()), response.time()));
    }

    @Override
    public Optional<Predicate<RecordedCall>> corruptedCalls(RunRecord run) {
        List<Damage> damages = damages(run);
        if (damages.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(call -> {
            String node = run.info().nodeOf(call.invocation().process());
            return damages.stream().anyMatch(damage -> damage.affects(node, call.start(), call.end()));
        });
    }

    /** Returns the damages that a check which ended at this time may have seen. */
    private static List<Damage> visibleAt(long time, List<Damage> damages) {
        return damages.stream()
                .filter(damage -> damage.from() <= time && time - UNSYNCED_NANOS <= damage.to())
                .toList();
    }

    private static boolean othersAgree(List<Reported> states, List<Damage> damages) {
        List<String> others = states.stream()
                .filter(state ->
                        damages.stream().noneMatch(damage -> damage.node().equals(state.node())))
                .map(Reported::state)
                .toList();
        return others.size() < states.size() && others.stream().distinct().count() <= 1;
    }

    private static List<Damage> damages(RunRecord run) {
        List<Damage> damages = new ArrayList<>();
        for (FaultPeriod fault : run.faults()) {
            fault.targets().stream()
                    .filter(node -> undidInstallation(run, fault, node))
                    .forEach(node -> damages.add(
                            new Damage(node, fault.start(), nextInstallation(run, node, fault.endOr(Long.MAX_VALUE)))));
        }
        if (damages.isEmpty()) {
            return damages;
        }
        Roles roles = Roles.of(run, Long.MAX_VALUE);
        for (NodeEvent installed : installations(run).toList()) {
            long time = installed.time();
            if (roles.leaderAt(time)
                    .filter(leader -> affected(damages, leader, time))
                    .isPresent()) {
                damages.add(new Damage(installed.node(), time, nextInstallation(run, installed.node(), time)));
            }
        }
        return damages;
    }

    private static boolean affected(List<Damage> damages, String node, long time) {
        return damages.stream().anyMatch(damage -> damage.affects(node, time, time));
    }

    private static boolean undidInstallation(RunRecord run, FaultPeriod fault, String node) {
        return fault.measuredOn(node, Verification.UNDONE).stream().anyMatch(change -> change.endsWith(RENAME))
                && nextInstallation(run, node, fault.start() - UNSYNCED_NANOS) <= fault.start();
    }

    /** Returns when a member first installed a snapshot after a time, or {@link Long#MAX_VALUE} if it never did. */
    private static long nextInstallation(RunRecord run, String node, long after) {
        return installations(run)
                .filter(event -> event.node().equals(node) && event.time() > after)
                .mapToLong(NodeEvent::time)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    private static Stream<NodeEvent> installations(RunRecord run) {
        return run.events().stream()
                .filter(event -> event.kind() == NodeEvent.Kind.SNAPSHOT_INSTALLED)
                .sorted(Comparator.comparingLong(NodeEvent::time));
    }
}
