package io.schism.results.spi.cluster;

import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.Anomaly;
import io.schism.checkers.history.Effect;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.NodeEvent;
import io.schism.results.spi.run.RunRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists what was recorded about any kind of violation, without claiming a cause: what last happened at the nodes
 * involved, and which requests wrote the values in question.
 */
final class Facts {
    private static final int MAX_NODES = 4;

    private final RunRecord run;
    private final long time;
    private final TimeFormat times;

    private Facts(RunRecord run, long time) {
        this.run = run;
        this.time = time;
        this.times = run.info().timeFormat();
    }

    private record Fact(long time, String text) {}

    /** Returns one sentence per node and per write, for a violation that clients observed. */
    static List<String> of(CauseContext context, @Nullable Cause cause) {
        ViolationCalls violation = context.violation();
        Facts facts = new Facts(context.run(), violation.offending().end());
        List<String> nodes = new ArrayList<>(cause == null ? List.of() : cause.nodes());
        if (violation.anomaly().equals(Anomaly.LEASE_EXPIRED_EARLY)) {
            // Leaders expire leases. The node that responded may be only a witness.
            context.roles().leaderIntervals().stream()
                    .filter(leader -> leader.span().from() <= facts.time)
                    .sorted(Comparator.comparingLong(leader -> -leader.span().from()))
                    .limit(cause == null ? MAX_NODES - 1 : 1)
                    .forEach(leader -> nodes.add(leader.node()));
        }
        if (cause == null || nodes.isEmpty()) {
            nodes.add(context.nodeOf(violation.offending()));
        }
        if (cause == null) {
            // If two nodes contradict each other, either may be wrong.
            nodes.addAll(violation.evidence().nodes());
        }
        return Stream.concat(facts.describe(nodes), Writers.of(context).stream())
                .toList();
    }

    /** Returns one sentence per node, for a violation without client calls, such as a crash or diverged replicas. */
    static List<String> of(RunRecord run, List<String> nodes, long time) {
        return new Facts(run, time).describe(nodes).toList();
    }

    private Stream<String> describe(List<String> nodes) {
        return nodes.stream()
                .distinct()
                .flatMap(node -> describe(node).stream())
                .limit(MAX_NODES);
    }

    /** Describes the last event of each kind at a node; empty if there is none. */
    private Optional<String> describe(String node) {
        List<Stream<Fact>> kinds = new ArrayList<>(List.of(
                roles(node, change -> change.role() == Role.LEADER),
                roles(node, change -> change.role() != null),
                faults(fault -> fault.down().contains(node) && !fault.has(Effect.SUSPENDS)),
                faults(fault -> fault.down().contains(node)),
                faults(fault -> fault.targets().contains(node)),
                faults(fault -> fault.targets().contains(node) && fault.cutsLinkOf(node)),
                // A partition of another node matters only while it lasts.
                faults(fault -> fault.cutsLinkOf(node) && fault.overlaps(time, time))));
        for (NodeEvent.Kind kind : NodeEvent.Kind.values()) {
            kinds.add(run.events().stream()
                    .filter(event -> event.kind() == kind && event.node().equals(node))
                    .map(event -> new Fact(event.time(), event.describe(times))));
        }
        String events = kinds.stream()
                .flatMap(kind ->
                        kind.filter(fact -> fact.time <= time).reduce((a, b) -> a.time > b.time ? a : b).stream())
                .distinct()
                .sorted(Comparator.comparingLong(Fact::time))
                .map(Fact::text)
                .collect(Collectors.joining("; "));
        return events.isEmpty()
                ? Optional.empty()
                : Optional.of("Last events on " + node + " before " + times.moment(time) + ": " + events + ".");
    }

    private Stream<Fact> roles(String node, Predicate<RoleChange> kind) {
        return run.roles().stream()
                .filter(change -> change.node().equals(node) && kind.test(change))
                .map(change -> new Fact(
                        change.time(),
                        (change.role() == Role.LEADER
                                        ? "elected"
                                        : "became "
                                                + String.valueOf(change.role()).toLowerCase(Locale.ROOT))
                                + " in term " + change.term() + times.at(change.time())));
    }

    private Stream<Fact> faults(Predicate<FaultPeriod> kind) {
        return run.faults().stream()
                .filter(fault -> fault.verified() && fault.begun() != null && kind.test(fault))
                .map(fault -> new Fact(
                        fault.start(),
                        "fault \"" + fault.name() + "\"" + times.at(fault.start())
                                + (fault.healed() == null || fault.healed() > time
                                        ? ", still active"
                                        : ", healed" + times.at(fault.healed()))));
    }
}
