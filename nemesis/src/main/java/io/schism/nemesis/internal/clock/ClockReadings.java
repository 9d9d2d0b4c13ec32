package io.schism.nemesis.internal.clock;

import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.family.SharedProcesses;
import io.schism.nemesis.internal.verification.Readings;
import io.schism.nemesis.internal.verification.Readings.Reading;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Measures the nodes' clock offsets. For a node that another fault has killed, the last reading is used. Not
 * thread-safe.
 */
final class ClockReadings {
    /**
     * The smallest clock offset that shows that a fault took effect. The node's clock and the reference clock are read
     * one after the other, so a smaller offset could be just the delay between the two reads.
     */
    private static final Duration MIN_OFFSET = Duration.ofMillis(5);

    private final String clockName;
    private final List<Node> nodes;
    private final SharedProcesses processes;
    private final boolean keepLargest;
    private final Map<Node, Duration> offsets = new LinkedHashMap<>();

    private ClockReadings(boolean keepLargest, String clockName, List<Node> nodes, SharedProcesses processes) {
        this.keepLargest = keepLargest;
        this.clockName = clockName;
        this.nodes = nodes;
        this.processes = processes;
    }

    /**
     * Creates readings for a steady skew, which is verified by each node's latest offset. {@code clockName} names the
     * clock in messages.
     */
    static ClockReadings of(String clockName, List<Node> nodes, SharedProcesses processes) {
        return new ClockReadings(false, clockName, nodes, processes);
    }

    /** Creates readings for an intermittent skew, which is verified by the largest offset seen on each node. */
    static ClockReadings intermittent(String clockName, List<Node> nodes, SharedProcesses processes) {
        return new ClockReadings(true, clockName, nodes, processes);
    }

    /**
     * Reads every node's clock.
     *
     * @param measuredOffset returns the measured offset that is due to this fault
     * @param threshold returns the minimum absolute offset that verifies the fault
     */
    Verification verify(Function<Node, Duration> measuredOffset, Function<Node, Duration> threshold) {
        return Readings.ofRunning(
                nodes,
                processes,
                node -> read(node, measuredOffset, threshold.apply(node).abs()));
    }

    private Reading read(Node node, Function<Node, Duration> measuredOffset, Duration threshold) {
        if (processes.state(node) != State.DEAD) {
            offsets.merge(
                    node,
                    measuredOffset.apply(node),
                    (previous, latest) ->
                            keepLargest && latest.abs().compareTo(previous.abs()) <= 0 ? previous : latest);
        }
        Duration offset = offsets.getOrDefault(node, Duration.ZERO);
        return new Reading(
                offset.abs().compareTo(MIN_OFFSET) >= 0 && offset.abs().compareTo(threshold) >= 0,
                clockName + " of " + node + " is " + offset.abs().toMillis() + " ms "
                        + (offset.isNegative() ? "behind" : "ahead"),
                offset.toNanos());
    }
}
