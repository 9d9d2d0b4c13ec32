package io.schism.nemesis.network;

import io.schism.nemesis.Fault;
import io.schism.nemesis.Healing;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Plurals;
import io.schism.nemesis.Proof;
import io.schism.nemesis.Recurring;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.schedule.Parameter;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.target.Control;
import io.schism.nemesis.target.LinkImpairment.Drop;
import io.schism.nemesis.target.NetworkControl;
import io.schism.nemesis.target.NetworkControl.Imposed;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Repeatedly cuts and restores links, like a loose cable.
 *
 * <h2>Phases</h2>
 * The links alternate between cut and healthy once per period, and end healthy.
 *
 * <h2>Failure modes</h2>
 * The fault cannot be verified if there is no traffic during the cuts. A failure to restore a link ends the flapping
 * and is reported.
 */
record FlappingLinks(Cut cut, Duration period, NetworkControl network) implements Fault {
    private static final Parameter<Duration> PERIOD = Parameter.duration(
                    "period", "700ms", "the time between cutting and restoring the links")
            .in("1ms or more", period -> period.toMillis() >= 1);

    static FaultFamily family() {
        return new FaultFamily(
                "flap",
                "Repeatedly cuts and restores links.",
                Stream.of(Shape.ONE, Shape.CLIENT_NODE, Shape.LEADER, Shape.HALVES, Shape.ONE_LINK)
                        .map(FlappingLinks::variant)
                        .toList());
    }

    private static FaultVariant variant(Shape shape) {
        return FaultVariant.of(shape.sentence("repeatedly "))
                .provedBy("the amount of traffic blocked")
                .from(shape.profile())
                .fewestNodes(shape.fewestNodes())
                .needs(Control.LINKS, links -> links.refusal(new Drop()))
                .parameters(PERIOD, PlannedFault.NODES)
                .named(
                        shape.word(),
                        (planned, nodes, controls, random) -> new FlappingLinks(
                                shape.cut(Partition.ordered(shape, planned, controls, random)),
                                planned.get(PERIOD),
                                controls.network()));
    }

    @Override
    public String name() {
        return "flapping " + cut.words();
    }

    @Override
    public Impact impact() {
        return Impact.cut(cut.targets(), cut.links());
    }

    @Override
    public Healing inject() {
        Flaps flaps = new Flaps();
        flaps.flip();
        Recurring recurring = Recurring.start(name(), period, round -> {
            // Round 0 runs immediately, but the initial cut must last a full period.
            if (round > 0) {
                flaps.flip();
            }
            return true;
        });
        return Healing.of(() -> flaps.proof(recurring), () -> {
            recurring.close();
            flaps.mend();
        });
    }

    private final class Flaps {
        private final AtomicLong held = new AtomicLong();
        private long cuts;
        private String unit = "bytes";
        private @Nullable Imposed imposed;

        synchronized void flip() {
            if (imposed != null) {
                mend();
                return;
            }
            imposed = network.impose(new Drop(), cut.links());
            unit = imposed.unit();
            cuts++;
        }

        synchronized void mend() {
            Imposed now = imposed;
            if (now != null) {
                long affected = now.affected();
                now.close();
                held.addAndGet(affected);
                imposed = null;
            }
        }

        synchronized Proof proof(Recurring recurring) {
            Imposed now = imposed;
            long all = held.get() + (now == null ? 0 : now.affected());
            return new Proof(
                    all > 0 && recurring.failure().isEmpty(),
                    Plurals.countOf(all, unit) + " blocked on "
                            + Plurals.count(cut.links().size(), "link") + " in " + Plurals.count(cuts, "cut")
                            + recurring.failureInWords(),
                    Map.of("affected", all, "cuts", cuts));
        }
    }
}
