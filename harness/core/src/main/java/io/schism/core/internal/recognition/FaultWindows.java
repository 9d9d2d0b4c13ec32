package io.schism.core.internal.recognition;

import io.schism.checkers.Evidence;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.replica.ReplicaStates;
import io.schism.checkers.spi.replica.ReplicaStates.Reported;
import io.schism.results.RoleChange;
import io.schism.results.spi.run.NodeEvent;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.BugMatch.After;
import io.schism.results.spi.spec.BugMatch.NodeScope;
import io.schism.results.spi.spec.BugMatch.Span;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The nodes and times of a run that meet the {@code after} condition of a known bug. Immutable. */
final class FaultWindows {
    /** How long an election may take once a fault has ended, in nanoseconds. */
    private static final long ELECTION = TimeUnit.SECONDS.toNanos(10);

    private final After after;
    private final RunRecord run;
    private final List<Window> windows = new ArrayList<>();

    private record Window(Predicate<String> hits, long from, long to) {}

    FaultWindows(After after, RunRecord run) {
        this.after = after;
        this.run = run;
        boolean any = after.faults().contains(After.ANY_DISTURBANCE);
        for (FaultPeriod fault : run.faults()) {
            if ((any || after.names(fault)) && fault.verified()) {
                add(fault, node -> inScope(fault, node) && after.measured().matches(measures(fault, node)));
            }
        }
        if (after.span() == Span.UNTIL_SNAPSHOT && !windows.isEmpty()) {
            followSnapshots();
        }
        if (any && after.measured().isEmpty()) {
            run.stalls().forEach(stall -> add(stall, node -> true));
            elections().forEach(election -> windows.add(new Window(node -> true, election.since(), election.time())));
        }
    }

    private boolean inScope(FaultPeriod fault, String node) {
        Predicate<String> hit = name -> fault.affects(name) || fault.cutsLinkOf(name);
        return switch (after.node()) {
            case SAME, INVOLVED, DIFFERING -> hit.test(node);
            case ANY -> true;
            case REPLACED_LEADER ->
                elections()
                        .filter(next ->
                                next.time() > fault.from() && next.since() - ELECTION <= fault.endOr(Long.MAX_VALUE))
                        .anyMatch(next -> leaderBefore(next.time()).filter(hit).isPresent());
        };
    }

    private Stream<RoleChange> elections() {
        return run.roles().stream().filter(change -> change.role() == RoleChange.Role.LEADER);
    }

    private Optional<String> leaderBefore(long time) {
        return elections()
                .filter(election -> election.time() < time)
                .max(Comparator.comparingLong(RoleChange::term))
                .map(RoleChange::node);
    }

    /** Replaces the windows of the faults with those in which a node has the damaged state. */
    private void followSnapshots() {
        List<Window> faults = List.copyOf(windows);
        windows.clear();
        for (Window fault : faults) {
            run.faults().stream()
                    .flatMap(any -> any.targets().stream())
                    .distinct()
                    .filter(fault.hits)
                    .forEach(node -> damage(node, fault.from, fault.to));
        }
        for (NodeEvent installed : installations().toList()) {
            long time = installed.time();
            if (leaderBefore(time)
                    .filter(leader -> contain(List.of(leader), time))
                    .isPresent()) {
                damage(installed.node(), time, time);
            }
        }
    }

    private void damage(String node, long from, long to) {
        long repaired = installations()
                .filter(event -> event.node().equals(node) && event.time() > to)
                .mapToLong(NodeEvent::time)
                .findFirst()
                .orElse(Long.MAX_VALUE);
        windows.add(new Window(node::equals, from, repaired));
    }

    private Stream<NodeEvent> installations() {
        return run.events().stream()
                .filter(event -> event.kind() == NodeEvent.Kind.SNAPSHOT_INSTALLED)
                .sorted(Comparator.comparingLong(NodeEvent::time));
    }

    private void add(FaultPeriod fault, Predicate<String> hits) {
        windows.add(new Window(hits, fault.from(), fault.endOr(Long.MAX_VALUE)));
    }

    /** Returns the measurements of a fault. Of those that are taken by node, only the node in question counts. */
    private Map<String, Object> measures(FaultPeriod fault, String node) {
        Map<String, Object> measures = new HashMap<>(fault.effect().measures());
        if (after.node() != NodeScope.ANY) {
            measures.replaceAll((name, value) -> value instanceof Map<?, ?> byNode
                            && run.info().nodes().stream().anyMatch(byNode::containsKey)
                    ? Objects.<Object>requireNonNullElse(byNode.get(node), List.of())
                    : value);
        }
        return measures;
    }

    /** Returns whether a time, in nanoseconds, is within a window of one of the nodes. */
    boolean contain(List<String> nodes, long time) {
        return around(time).anyMatch(window -> hits(window, nodes));
    }

    /** Returns whether a violation at one of the nodes meets the condition. Without a time, any window counts. */
    boolean explain(Evidence evidence, List<String> nodes) {
        long earliest = after.span() == Span.BETWEEN_RESPONSES ? firstRequest(evidence) : Long.MIN_VALUE;
        List<Window> open = (evidence.time().isPresent()
                        ? around(evidence.time().getAsLong())
                        : windows.stream())
                .filter(window -> window.to >= earliest)
                .toList();
        if (after.node() != NodeScope.DIFFERING) {
            return open.stream().anyMatch(window -> hits(window, nodes));
        }
        List<Reported> states = states(evidence);
        // A node that has been repaired must get its final hash right.
        List<String> intact = states.stream()
                .filter(state -> open.stream()
                        .noneMatch(window ->
                                window.hits.test(state.node()) && (!state.finalHash() || window.to == Long.MAX_VALUE)))
                .map(Reported::state)
                .toList();
        return intact.size() < states.size() && Set.copyOf(intact).size() <= 1;
    }

    private Stream<Window> around(long time) {
        return windows.stream()
                .filter(window -> window.from <= time && time - after.within().toNanos() <= window.to);
    }

    private static long firstRequest(Evidence evidence) {
        record Response(long requestMs) {}
        record Responses(List<Response> responses) {}
        return evidence.details(Responses.class).stream()
                .flatMap(all -> all.responses().stream())
                .mapToLong(response -> TimeUnit.MILLISECONDS.toNanos(response.requestMs()))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private static List<Reported> states(Evidence evidence) {
        return evidence.details(ReplicaStates.OfItem.class)
                .map(item -> item.states().entrySet().stream()
                        .map(state -> new Reported(state.getKey(), state.getValue(), false))
                        .toList())
                .or(() -> evidence.details(ReplicaStates.class).map(ReplicaStates::states))
                .orElse(List.of());
    }

    private static boolean hits(Window window, List<String> nodes) {
        return nodes.isEmpty() ? window.hits.test("") : nodes.stream().anyMatch(window.hits);
    }
}
