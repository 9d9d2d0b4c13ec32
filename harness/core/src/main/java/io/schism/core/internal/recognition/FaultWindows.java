package io.schism.core.internal.recognition;

import io.schism.checkers.history.FaultPeriod;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.results.RoleChange;
import io.schism.results.RunRecord;
import io.schism.results.spec.BugMatch.After;
import io.schism.results.spec.BugMatch.NodeScope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/** The nodes and times of a run that meet the {@code after} condition of a known bug. Immutable. */
final class FaultWindows {
    private final After after;
    private final List<Window> windows = new ArrayList<>();

    private record Window(Predicate<String> hits, long from, long to) {}

    FaultWindows(After after, RunRecord run) {
        this.after = after;
        boolean any = after.faults().contains(After.ANY_DISTURBANCE);
        for (FaultPeriod fault : run.faults()) {
            boolean named = any
                    || after.faults().contains(fault.family())
                    || after.faults().contains(FaultLabel.of(fault.family(), fault.variant()));
            if (named && fault.verified()) {
                add(
                        fault,
                        node -> (after.node() == NodeScope.ANY || fault.affects(node) || fault.cutsLinkOf(node))
                                && after.measured().matches(measures(fault, node, run)));
            }
        }
        if (any && after.measured().isEmpty()) {
            run.stalls().forEach(stall -> add(stall, node -> true));
            run.roles().stream()
                    .filter(change -> change.role() == RoleChange.Role.LEADER)
                    .forEach(election -> windows.add(new Window(node -> true, election.since(), election.time())));
        }
    }

    private void add(FaultPeriod fault, Predicate<String> hits) {
        windows.add(new Window(hits, fault.from(), fault.endOr(Long.MAX_VALUE)));
    }

    /** Returns the measurements of a fault. Of those that are taken by node, only the node in question counts. */
    private Map<String, Object> measures(FaultPeriod fault, String node, RunRecord run) {
        Map<String, Object> measures = new HashMap<>(fault.measures());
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
        return windows.stream()
                .anyMatch(window ->
                        window.from <= time && time - after.within().toNanos() <= window.to && hits(window, nodes));
    }

    /** Returns whether one of the nodes has any window. */
    boolean hit(List<String> nodes) {
        return windows.stream().anyMatch(window -> hits(window, nodes));
    }

    private static boolean hits(Window window, List<String> nodes) {
        return nodes.isEmpty() ? window.hits.test("") : nodes.stream().anyMatch(window.hits);
    }
}
