package io.schism.nemesis.internal.clock;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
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
import io.schism.nemesis.spi.thread.RecurringTask;
import java.time.Duration;
import java.util.List;

/**
 * Toggles the wall clocks of the target nodes between the true time and an offset.
 *
 * <h2>Phases</h2>
 * The clock jumps once per period and ends at the true time.
 *
 * <h2>Failure modes</h2>
 * A failed jump ends the strobe and is reported.
 */
record StrobeClock(List<Node> nodes, Duration offset, Duration period, Controls controls) implements Fault {
    private static final Parameter<Duration> PERIOD = Parameter.duration(
                    "period",
                    "250ms",
                    "the time between jumps; each jump stops the process for about 50 ms, so a much shorter period acts as a pause")
            .restrict("1ms or more", period -> period.toMillis() >= 1);

    static FaultVariant variant() {
        return FaultVariant.of("Makes the wall clock jump back and forth.")
                .causes(Effect.SKEWS_CLOCK)
                .verifiedBy(ClockFaults.EVIDENCE)
                .minIntensity(Intensity.MEDIUM)
                .needs(Control.CLOCKS, ClockControl::unsupportedReason)
                .parameters(ClockFaults.OFFSET, PERIOD)
                .targets(Target.values())
                .named(
                        "strobe",
                        (planned, nodes, controls, random) -> new StrobeClock(
                                nodes,
                                planned.get(ClockFaults.OFFSET, ClockFaults.randomOffset(random)),
                                planned.get(PERIOD),
                                controls));
    }

    @Override
    public String name() {
        return "clock of " + Node.names(nodes) + " strobes by " + offset.toMillis() + " ms";
    }

    @Override
    public Impact impact() {
        return Impact.on(nodes);
    }

    @Override
    public ActiveFault inject() {
        PerNode<SharedClocks.Hold> holds =
                PerNode.of(nodes, node -> controls.clocks().hold(node, new Skew(offset, 0), Skew.NONE));
        ClockReadings readings = ClockReadings.intermittent("clock", nodes, controls.processes());
        RecurringTask strobe = RecurringTask.start(name(), period, round -> {
            // Skip round 0, which runs immediately: the offset set at injection must last a full period.
            if (round > 0) {
                Skew next = round % 2 == 0 ? new Skew(offset, 0) : Skew.NONE;
                nodes.forEach(node -> jump(() -> holds.on(node).change(next), period));
            }
            return true;
        });
        return ActiveFault.of(() -> verify(readings, holds, strobe), () -> {
            strobe.close();
            holds.close();
        });
    }

    /**
     * Tries a jump twice. A process cannot be stopped while a power failure blocks its fsync, and that fault cannot kill
     * it until the first attempt has ended.
     */
    static void jump(Runnable attempt, Duration pause) {
        try {
            attempt.run();
        } catch (FaultException blocked) {
            if (!Polling.sleep(pause)) {
                throw blocked;
            }
            attempt.run();
        }
    }

    private Verification verify(ClockReadings readings, PerNode<SharedClocks.Hold> holds, RecurringTask strobe) {
        Verification measured =
                readings.verify(node -> holds.on(node).measuredWallOffset(), node -> offset.dividedBy(2));
        return new Verification(
                measured.verified() && strobe.failure().isEmpty(),
                measured.message() + " (maximum over " + Formats.count(strobe.rounds(), "jump") + ")"
                        + strobe.failureSuffix(),
                measured.measurements());
    }
}
