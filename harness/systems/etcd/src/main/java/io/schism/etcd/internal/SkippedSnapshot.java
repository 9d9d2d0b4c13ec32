package io.schism.etcd.internal;

import io.schism.api.bugs.Symptom;
import io.schism.api.bugs.Violation;
import io.schism.checkers.history.FaultPeriod;
import io.schism.nemesis.Verification;
import io.schism.results.NodeEvent;
import io.schism.results.RecordedCall;
import io.schism.results.RunRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/**
 * A power failure undoes the rename of a snapshot that a member has finished installing. That member then differs from
 * the others and gives wrong responses, until it installs another snapshot.
 */
final class SkippedSnapshot implements Symptom {
    private static final String RENAME = ".snap.db to member/snap/db";

    /** Marks a final state hash, which a member that has been repaired must get right. */
    private static final String AFTER_THE_RUN = " after the run";

    /** A rename becomes durable within five seconds; the rest allows for a busy machine. */
    private static final long UNSYNCED_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The time in which a member has its old data, in nanoseconds since the start of the run. */
    private record Damage(String node, long from, long to) {
        boolean affects(String member, long time) {
            return node.equals(member) && from <= time && time <= to;
        }
    }

    @Override
    public boolean resembles(Violation violation) {
        List<Damage> damages = damages(violation.run());
        if (violation.evidence().anomaly().equals("replicas-diverged")) {
            Map<String, ?> states = violation.evidence().details();
            return othersAgree(
                    states,
                    damages.stream()
                            .filter(damage -> damage.to() == Long.MAX_VALUE
                                    || !String.valueOf(states.get(damage.node()))
                                            .contains(AFTER_THE_RUN))
                            .toList());
        }
        Optional<OperatorViolation.Details> views =
                OperatorViolation.details(violation, OperatorViolation.VIEWS_DIVERGED);
        if (views.isPresent()) {
            return othersAgree(views.get().states(), visibleAt(views.get().time(), damages));
        }
        Optional<OperatorViolation.Details> alarm =
                OperatorViolation.details(violation, OperatorViolation.CORRUPTION_ALARM);
        if (alarm.isPresent()) {
            return !visibleAt(alarm.get().time(), damages).isEmpty();
        }
        return violation.evidence().operations().stream()
                .filter(operation -> operation.ofClient() && operation.time() == violation.time())
                .anyMatch(failing -> damages.stream()
                        .anyMatch(damage ->
                                damage.affects(violation.run().info().nodeOf(failing.process()), failing.time())));
    }

    @Override
    public ToLongFunction<RecordedCall> oldestState(RunRecord run) {
        List<Damage> damages = damages(run);
        return read -> {
            String node = run.info().nodeOf(read.invocation().process());
            return damages.stream().anyMatch(damage -> damage.affects(node, read.end())) ? 0 : read.start();
        };
    }

    /** Returns the damages that a check which ended at this time may have seen. */
    private static List<Damage> visibleAt(long time, List<Damage> damages) {
        return damages.stream()
                .filter(damage -> damage.from() <= time && time - UNSYNCED_NANOS <= damage.to())
                .toList();
    }

    private static boolean othersAgree(Map<String, ?> states, List<Damage> damages) {
        List<String> others = states.keySet().stream()
                .filter(node ->
                        damages.stream().noneMatch(damage -> damage.node().equals(node)))
                .map(node -> String.valueOf(states.get(node)))
                .toList();
        return others.size() < states.size()
                && others.stream()
                                .flatMap(state ->
                                        List.of(state.replace(AFTER_THE_RUN, "").split(", ")).stream())
                                .distinct()
                                .count()
                        <= 1;
    }

    private static List<Damage> damages(RunRecord run) {
        return run.faults().stream()
                .flatMap(fault -> fault.targets().stream()
                        .filter(node -> undidInstallation(run, fault, node))
                        .map(node -> new Damage(
                                node,
                                fault.start(),
                                installations(run, node)
                                        .filter(time -> time > fault.endOr(Long.MAX_VALUE))
                                        .min()
                                        .orElse(Long.MAX_VALUE))))
                .toList();
    }

    private static boolean undidInstallation(RunRecord run, FaultPeriod fault, String node) {
        return fault.measuredOn(node, Verification.UNDONE).stream().anyMatch(change -> change.endsWith(RENAME))
                && installations(run, node)
                        .anyMatch(time -> fault.start() - UNSYNCED_NANOS <= time && time <= fault.start());
    }

    private static LongStream installations(RunRecord run, String node) {
        return run.events().stream()
                .filter(event -> event.kind() == NodeEvent.Kind.SNAPSHOT_INSTALLED
                        && event.node().equals(node))
                .mapToLong(NodeEvent::time);
    }
}
