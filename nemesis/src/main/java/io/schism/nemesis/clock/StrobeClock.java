package io.schism.nemesis.clock;

import io.schism.nemesis.Fault;
import io.schism.nemesis.Healing;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Plurals;
import io.schism.nemesis.Proof;
import io.schism.nemesis.Recurring;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.PerNode;
import io.schism.nemesis.family.SharedClocks;
import io.schism.nemesis.schedule.Parameter;
import io.schism.nemesis.schedule.Profile;
import io.schism.nemesis.schedule.Target;
import io.schism.nemesis.target.ClockControl;
import io.schism.nemesis.target.ClockControl.Skew;
import io.schism.nemesis.target.Control;
import io.schism.nemesis.target.Node;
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
            .in("1ms or more", period -> period.toMillis() >= 1);

    static FaultVariant variant() {
        return FaultVariant.of("Makes the wall clock jump back and forth.")
                .provedBy(ClockFaults.EVIDENCE)
                .from(Profile.NIGHTLY)
                .needs(Control.CLOCKS, ClockControl::refusal)
                .parameters(ClockFaults.OFFSET, PERIOD)
                .targets(Target.values())
                .named(
                        "strobe",
                        (planned, nodes, controls, random) -> new StrobeClock(
                                nodes,
                                planned.get(ClockFaults.OFFSET, ClockFaults.drawnOffset(random)),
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
    public Healing inject() {
        PerNode<SharedClocks.Hold> held =
                PerNode.of(nodes, node -> controls.clocks().hold(node, new Skew(offset, 0), Skew.NONE));
        ClockReadings readings = ClockReadings.flickering("clock", nodes, controls.processes());
        Recurring strobe = Recurring.start(name(), period, round -> {
            // Round 0 runs immediately, but the initial jump must last a full period.
            if (round > 0) {
                Skew next = round % 2 == 0 ? new Skew(offset, 0) : Skew.NONE;
                nodes.forEach(node -> held.on(node).change(next));
            }
            return true;
        });
        return Healing.of(() -> proof(readings, held, strobe), () -> {
            strobe.close();
            held.close();
        });
    }

    private Proof proof(ClockReadings readings, PerNode<SharedClocks.Hold> held, Recurring strobe) {
        Proof seen = readings.prove(node -> held.on(node).wallSeen(), node -> offset.dividedBy(2));
        return new Proof(
                seen.happened() && strobe.failure().isEmpty(),
                seen.sentence() + " (maximum over " + Plurals.count(strobe.rounds(), "jump") + ")"
                        + strobe.failureInWords(),
                seen.measures());
    }
}
