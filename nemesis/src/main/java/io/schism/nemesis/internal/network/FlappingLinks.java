package io.schism.nemesis.internal.network;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.LinkImpairment.Drop;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.thread.RecurringTask;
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
            .restrict("1ms or more", period -> period.toMillis() >= 1);

    static FaultFamily family() {
        return new FaultFamily(
                "flap",
                "Repeatedly cuts and restores links.",
                Stream.of(Shape.ONE, Shape.CLIENT_NODE, Shape.LEADER, Shape.HALVES, Shape.ONE_LINK)
                        .map(FlappingLinks::variant)
                        .toList());
    }

    private static FaultVariant variant(Shape shape) {
        return FaultVariant.of(shape.describe("repeatedly "))
                .causes(Effect.DISTURBS_LINKS)
                .verifiedBy("the amount of traffic blocked")
                .minIntensity(shape.intensity())
                .minNodes(shape.minNodes())
                .aimsAtRole(shape.aimsAtRole())
                .needs(Control.LINKS, links -> links.unsupportedReason(new Drop()))
                .parameters(PERIOD, PlannedFault.NODES)
                .named(
                        shape.id(),
                        (planned, nodes, controls, random) -> new FlappingLinks(
                                shape.cut(Partition.ordered(shape, planned, controls, random)),
                                planned.get(PERIOD),
                                controls.network()));
    }

    @Override
    public String name() {
        return "flapping " + cut.description();
    }

    @Override
    public Impact impact() {
        return Impact.cut(cut.targets(), cut.links());
    }

    @Override
    public ActiveFault inject() {
        Flaps flaps = new Flaps();
        flaps.flip();
        RecurringTask recurring = RecurringTask.start(name(), period, round -> {
            // Skip round 0, which runs immediately: the cut made at injection must last a full period.
            if (round > 0) {
                flaps.flip();
            }
            return true;
        });
        return ActiveFault.of(() -> flaps.verify(recurring), () -> {
            recurring.close();
            flaps.heal();
        });
    }

    private final class Flaps {
        private final AtomicLong blocked = new AtomicLong();
        private long cuts;
        private String unit = "bytes";
        private @Nullable ActiveLinkImpairment impairment;

        synchronized void flip() {
            if (impairment != null) {
                heal();
                return;
            }
            impairment = network.impair(new Drop(), cut.links());
            unit = impairment.unit();
            cuts++;
        }

        synchronized void heal() {
            ActiveLinkImpairment current = impairment;
            if (current != null) {
                long affected = current.affected();
                current.close();
                blocked.addAndGet(affected);
                impairment = null;
            }
        }

        synchronized Verification verify(RecurringTask recurring) {
            ActiveLinkImpairment current = impairment;
            long total = blocked.get() + (current == null ? 0 : current.affected());
            return new Verification(
                    total > 0 && recurring.failure().isEmpty(),
                    Formats.countOf(total, unit) + " blocked on "
                            + Formats.count(cut.links().size(), "link") + " in " + Formats.count(cuts, "cut")
                            + recurring.failureSuffix(),
                    Map.of("affected", total, "cuts", cuts));
        }
    }
}
