package io.schism.nemesis.clock;

import io.schism.nemesis.Proof;
import io.schism.nemesis.family.Readings;
import io.schism.nemesis.family.Readings.Reading;
import io.schism.nemesis.family.SharedProcesses;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProcessControl.State;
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
     * The smallest significant offset. A reading compares two clocks sequentially, so less could be measurement delay.
     */
    private static final Duration SMALLEST = Duration.ofMillis(5);

    private final String which;
    private final List<Node> nodes;
    private final SharedProcesses processes;
    private final boolean flickers;
    private final Map<Node, Duration> seen = new LinkedHashMap<>();

    private ClockReadings(boolean flickers, String which, List<Node> nodes, SharedProcesses processes) {
        this.flickers = flickers;
        this.which = which;
        this.nodes = nodes;
        this.processes = processes;
    }

    /**
     * Creates readings for a steady skew, where the latest reading counts. {@code which} names the clock in messages.
     */
    static ClockReadings of(String which, List<Node> nodes, SharedProcesses processes) {
        return new ClockReadings(false, which, nodes, processes);
    }

    /** Creates readings for an intermittent skew, where the largest reading counts. */
    static ClockReadings flickering(String which, List<Node> nodes, SharedProcesses processes) {
        return new ClockReadings(true, which, nodes, processes);
    }

    /**
     * Reads every node's clock.
     *
     * @param share returns the measured offset that is due to this fault
     * @param least returns the minimum absolute offset that verifies the fault
     */
    Proof prove(Function<Node, Duration> share, Function<Node, Duration> least) {
        return Readings.ofRunning(
                nodes, processes, node -> read(node, share, least.apply(node).abs()));
    }

    private Reading read(Node node, Function<Node, Duration> share, Duration least) {
        if (processes.state(node) != State.DEAD) {
            seen.merge(
                    node,
                    share.apply(node),
                    (old, young) -> flickers && young.abs().compareTo(old.abs()) <= 0 ? old : young);
        }
        Duration ahead = seen.getOrDefault(node, Duration.ZERO);
        return new Reading(
                ahead.abs().compareTo(SMALLEST) >= 0 && ahead.abs().compareTo(least) >= 0,
                which + " of " + node + " is " + ahead.abs().toMillis() + " ms "
                        + (ahead.isNegative() ? "behind" : "ahead"),
                ahead.toNanos());
    }
}
