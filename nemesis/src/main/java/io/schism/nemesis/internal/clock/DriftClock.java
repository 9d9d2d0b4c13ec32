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
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * Makes a node's wall clock or monotonic clock run fast or slow. Timeouts and leases use the monotonic clock.
 *
 * <h2>Phases</h2>
 * The clock drifts for the hold time and then jumps back to the true time, even if it is the monotonic clock.
 *
 * <h2>Failure modes</h2>
 * For the first few milliseconds the drift is too small to measure, so verification succeeds slightly later. The drift
 * starts over when the node restarts. Monotonic drift is unsupported for systems that wait on absolute monotonic
 * deadlines, such as a JVM, because it would distort their sleeps in a way that no real clock fault does.
 */
record DriftClock(boolean monotonic, List<Node> nodes, double drift, Controls controls) implements Fault {
    private static final Parameter<Double> DRIFT = Parameter.number(
            "drift", "random, -0.8 to 3", "seconds gained per second: 1 is twice as fast, -0.5 half as fast");

    static FaultVariant ofWallClock() {
        return FaultVariant.of("Makes the wall clock run too fast or too slow.")
                .causes(Effect.SKEWS_CLOCK)
                .verifiedBy(ClockFaults.EVIDENCE)
                .minIntensity(Intensity.MEDIUM)
                .needs(Control.CLOCKS, ClockControl::unsupportedReason)
                .parameters(DRIFT)
                .targets(Target.values())
                .named("drift", create(false));
    }

    static FaultVariant ofMonotonicClock() {
        return FaultVariant.of("Makes the monotonic clock run too fast or too slow.")
                .causes(Effect.SKEWS_CLOCK)
                .verifiedBy(ClockFaults.EVIDENCE)
                .minIntensity(Intensity.MEDIUM)
                .needs(Control.CLOCKS, clocks -> clocks.unsupportedReason().or(clocks::monotonicUnsupportedReason))
                .parameters(DRIFT)
                .targets(Target.values())
                .named("monotonic-drift", create(true));
    }

    private static FaultVariant.Factory create(boolean monotonic) {
        return (planned, nodes, controls, random) ->
                new DriftClock(monotonic, nodes, planned.get(DRIFT, randomDrift(random)), controls);
    }

    /**
     * Returns a random drift that makes a clock run at 0.2 to 4 times its normal speed. The drift is large enough to be
     * measurable within a second.
     */
    private static double randomDrift(Random random) {
        return random.nextBoolean() ? 0.2 + 2.8 * random.nextDouble() : -0.2 - 0.6 * random.nextDouble();
    }

    @Override
    public String name() {
        return String.format(Locale.ROOT, "%s of %s runs %.2f times as fast", clock(), Node.names(nodes), 1 + drift);
    }

    @Override
    public Impact impact() {
        return Impact.on(nodes);
    }

    @Override
    public ActiveFault inject() {
        Skew skew = new Skew(Duration.ZERO, drift);
        PerNode<SharedClocks.Hold> holds = PerNode.of(
                nodes,
                node -> monotonic
                        ? controls.clocks().hold(node, Skew.NONE, skew)
                        : controls.clocks().hold(node, skew, Skew.NONE));
        ClockReadings readings = ClockReadings.of(clock(), nodes, controls.processes());
        return ActiveFault.of(
                () -> readings.verify(
                        node -> monotonic
                                ? holds.on(node).measuredMonotonicOffset()
                                : holds.on(node).measuredWallOffset(),
                        node -> Duration.ZERO),
                holds::close);
    }

    private String clock() {
        return monotonic ? "monotonic clock" : "clock";
    }
}
