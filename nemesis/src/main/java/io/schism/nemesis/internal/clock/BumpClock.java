package io.schism.nemesis.internal.clock;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.Impact;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.ClockControl.Skew;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.SharedClocks;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.spi.family.PerNode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;

/**
 * Jumps the wall clocks of the target nodes forward or back by an offset for each node.
 *
 * <h2>Phases</h2>
 * The clock jumps, stays skewed for the hold time, and jumps back.
 *
 * <h2>Failure modes</h2>
 * A program that reads the time with a direct system call is not affected. A restarted node keeps its skew.
 */
record BumpClock(String name, List<Node> nodes, Function<Node, Duration> offsets, Controls controls) implements Fault {
    private static final Parameter<Duration> WITHIN =
            Parameter.duration("within", "1m", "the maximum offset in either direction");

    static FaultVariant variant() {
        return FaultVariant.of("Sets the wall clock forward or back.")
                .causes(Effect.SKEWS_CLOCK)
                .verifiedBy(ClockFaults.EVIDENCE)
                .needs(Control.CLOCKS, ClockControl::unsupportedReason)
                .parameters(ClockFaults.OFFSET)
                .targets(Target.values())
                .named(
                        "bump",
                        (planned, nodes, controls, random) -> uniform(
                                nodes, planned.get(ClockFaults.OFFSET, ClockFaults.randomOffset(random)), controls));
    }

    private static BumpClock uniform(List<Node> nodes, Duration offset, Controls controls) {
        String name = "clock of " + Node.names(nodes) + " bumped by " + offset.toMillis() + " ms";
        return new BumpClock(name, nodes, node -> offset, controls);
    }

    /** Gives the wall clock of every node a different random offset. */
    static FaultVariant scrambleVariant() {
        return FaultVariant.of("Sets every wall clock to a different time.")
                .causes(Effect.SKEWS_CLOCK)
                .verifiedBy(ClockFaults.EVIDENCE)
                .minIntensity(Intensity.MEDIUM)
                .needs(Control.CLOCKS, ClockControl::unsupportedReason)
                .parameters(WITHIN)
                .named(
                        "scramble",
                        (planned, nodes, controls, random) ->
                                scrambled(nodes, planned.get(WITHIN).toMillis(), random, controls));
    }

    private static BumpClock scrambled(List<Node> nodes, long within, Random random, Controls controls) {
        Map<Node, Duration> offsets = new LinkedHashMap<>();
        for (Node node : nodes) {
            long size = 20 + Math.round(random.nextDouble() * Math.max(0, within - 20));
            offsets.put(node, Duration.ofMillis(random.nextBoolean() ? size : -size));
        }
        return new BumpClock("clocks of " + Node.names(nodes) + " scrambled", nodes, offsets::get, controls);
    }

    @Override
    public Impact impact() {
        return Impact.on(nodes);
    }

    @Override
    public ActiveFault inject() {
        PerNode<SharedClocks.Hold> holds =
                PerNode.of(nodes, node -> controls.clocks().hold(node, new Skew(offsets.apply(node), 0), Skew.NONE));
        ClockReadings readings = ClockReadings.of("clock", nodes, controls.processes());
        return ActiveFault.of(
                () -> readings.verify(
                        node -> holds.on(node).measuredWallOffset(),
                        node -> offsets.apply(node).dividedBy(2)),
                holds::close);
    }
}
