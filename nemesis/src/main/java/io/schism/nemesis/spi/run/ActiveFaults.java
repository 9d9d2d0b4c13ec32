package io.schism.nemesis.spi.run;

import io.schism.nemesis.Impact;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;

/** Tracks the combined impact of the faults that are active or being injected. Thread-safe. */
final class ActiveFaults {
    private final Map<Integer, Impact> impacts = new LinkedHashMap<>();
    /** The planned end of each fault, relative to the start of the run. */
    private final Map<Integer, Duration> ends = new HashMap<>();

    /** The faults that are due and still choosing their targets, in the order of their start. */
    private final List<Integer> choosing = new ArrayList<>();

    /** The faults that only wait for the nodes that they have restarted, or for their caches. */
    private final Set<Integer> restarting = new HashSet<>();

    private long removals;
    private long lastRemoval = System.nanoTime();
    private Duration longestExtraTimeout = Duration.ZERO;

    /** Whether a fault may be injected alongside the active faults. */
    enum Admission {
        ADMITTED("no active fault conflicts with it"),
        MASKED("other faults already stop its targets or cut its links, which would mask its effect"),
        NO_QUORUM("together with the active faults it would break the quorum, which the plan forbids"),
        DATA_AT_RISK("together with the active faults it would leave no majority with intact data");

        private final String reason;

        Admission(String reason) {
            this.reason = reason;
        }

        String reason() {
            return reason;
        }
    }

    /** Records that a fault is due. It is choosing its targets until it is admitted or removed. */
    synchronized void enqueue(int id) {
        choosing.add(id);
    }

    /** Returns whether no fault that was enqueued before this one is still choosing its targets. */
    synchronized boolean isNext(int id) {
        return choosing.indexOf(id) <= 0;
    }

    /**
     * Registers the fault if it is compatible with the active faults, and returns the decision.
     *
     * @param end the planned end of the fault, relative to the start of the run
     * @param mayStartMasked whether to admit a masked partition that outlasts the faults that mask it
     */
    synchronized Admission tryAdd(
            int id, Impact impact, List<Node> nodes, boolean keepQuorum, Duration end, boolean mayStartMasked) {
        Set<Node> down = new HashSet<>();
        Set<Link> cut = new HashSet<>();
        Set<Node> dataAtRisk = new HashSet<>();
        impacts.values().forEach(other -> {
            down.addAll(other.down());
            cut.addAll(other.cut());
            dataAtRisk.addAll(other.dataAtRisk());
        });
        // A starting node is missing from the quorum, but a plan may mean to hit it again.
        if (maskedBy(other -> !restarting.contains(other), impact)
                && !(mayStartMasked && cutsLinksUnmaskedAt(end, impact))) {
            return Admission.MASKED;
        }
        if (!impact.dataAtRisk().isEmpty() && !majorityIntact(dataAtRisk, impact.dataAtRisk(), nodes.size())) {
            return Admission.DATA_AT_RISK;
        }
        down.addAll(impact.down());
        cut.addAll(impact.cut());
        if (keepQuorum && !Quorum.exists(nodes, down, cut)) {
            return Admission.NO_QUORUM;
        }
        impacts.put(id, impact);
        ends.put(id, end);
        choosing.remove(Integer.valueOf(id));
        return Admission.ADMITTED;
    }

    /** Records that a fault has been undone, except that its nodes are not ready or not reachable by name yet. */
    synchronized void restarted(int id) {
        restarting.add(id);
    }

    /** Returns whether every active fault has been {@linkplain #restarted undone}. */
    synchronized boolean allUndone() {
        return restarting.containsAll(impacts.keySet());
    }

    /**
     * Returns whether other active faults hide this fault's effect, by taking down its targets or cutting its links.
     */
    synchronized boolean isMasked(int id) {
        Impact impact = impacts.get(id);
        return impact != null && maskedBy(other -> other != id, impact);
    }

    /** Returns whether a fault takes a node down or cuts a link. */
    synchronized boolean maskAnything() {
        return impacts.values().stream()
                .anyMatch(impact -> !impact.down().isEmpty() || !impact.cut().isEmpty());
    }

    /** Returns whether a fault targets a node, takes it down or cuts one of its links. */
    synchronized boolean disturb(Node node) {
        return impacts.values().stream()
                .anyMatch(impact -> impact.targets().contains(node)
                        || impact.down().contains(node)
                        || impact.cut().stream()
                                .anyMatch(link ->
                                        link.from().equals(node) || link.to().equals(node)));
    }

    private boolean cutsLinksUnmaskedAt(Duration time, Impact impact) {
        return !impact.cut().isEmpty()
                && impact.down().isEmpty()
                && !maskedBy(other -> ends.getOrDefault(other, time).compareTo(time) >= 0, impact);
    }

    private boolean maskedBy(IntPredicate faults, Impact impact) {
        Set<Node> down = new HashSet<>();
        Set<Link> cut = new HashSet<>();
        impacts.forEach((other, otherImpact) -> {
            if (faults.test(other)) {
                down.addAll(otherImpact.down());
                cut.addAll(otherImpact.cut());
            }
        });
        return masked(impact, down, cut);
    }

    /** Returns whether all of the fault's targets are down, or all links that it cuts already carry no traffic. */
    private static boolean masked(Impact impact, Set<Node> down, Set<Link> cut) {
        boolean silent = !impact.cut().isEmpty()
                && impact.cut().stream()
                        .allMatch(link -> cut.contains(link) || down.contains(link.from()) || down.contains(link.to()));
        return silent || (!impact.targets().isEmpty() && down.containsAll(impact.targets()));
    }

    synchronized void remove(int id) {
        if (impacts.remove(id) != null) {
            removals++;
            lastRemoval = System.nanoTime();
        }
        ends.remove(id);
        restarting.remove(id);
        choosing.remove(Integer.valueOf(id));
    }

    /** Records the extra time that an admitted fault may take to be injected or healed. */
    synchronized void allowFor(Duration extraTimeout) {
        longestExtraTimeout = Collections.max(List.of(longestExtraTimeout, extraTimeout));
    }

    /** Returns the longest such time so far. */
    synchronized Duration longestExtraTimeout() {
        return longestExtraTimeout;
    }

    /** Returns the number of active faults. */
    synchronized int size() {
        return impacts.size();
    }

    /** Returns for how long no fault but this one has been active. */
    synchronized Duration aloneFor(int id) {
        return impacts.keySet().stream().anyMatch(other -> other != id)
                ? Duration.ZERO
                : Duration.ofNanos(System.nanoTime() - lastRemoval);
    }

    /** Returns the number of faults that have ended. */
    synchronized long removals() {
        return removals;
    }

    private static boolean majorityIntact(Set<Node> dataAtRisk, Set<Node> more, int nodes) {
        return Collections.disjoint(dataAtRisk, more) && dataAtRisk.size() + more.size() <= (nodes - 1) / 2;
    }
}
