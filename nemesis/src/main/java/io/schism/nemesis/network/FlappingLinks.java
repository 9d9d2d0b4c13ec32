package io.schism.nemesis.network;

import io.schism.nemesis.Fault;
import io.schism.nemesis.Healing;
import io.schism.nemesis.Impact;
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
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Cuts links and lets them carry again, over and over, as a loose plug does.
 *
 * <h2>Phases</h2>
 * Cut, carry, cut, carry …; ends with links that carry.
 *
 * <h2>Failure modes</h2>
 * Without traffic during the cuts there is no proof. A link that cannot be healed ends the flapping and is reported.
 */
record FlappingLinks(Cut cut, Duration period, NetworkControl network) implements Fault {
    private static final Parameter<Duration> PERIOD = Parameter.duration("period", "700ms", "how long each state lasts")
            .in("1ms or more", period -> period.toMillis() >= 1);

    static FaultFamily family() {
        return new FaultFamily(
                "flap",
                "Cuts links and restores them, again and again.",
                Stream.of(Shape.ONE, Shape.CLIENT_NODE, Shape.LEADER, Shape.HALVES, Shape.ONE_LINK)
                        .map(FlappingLinks::variant)
                        .toList());
    }

    private static FaultVariant variant(Shape shape) {
        return FaultVariant.of(shape.sentence("again and again, "))
                .provedBy("traffic that the cuts held back")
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
            // The first round comes at once, but the cut made by inject must last a period.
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
                    String.format(
                            Locale.ROOT,
                            "%,d %s held on %d links in %d cuts%s",
                            all,
                            unit,
                            cut.links().size(),
                            cuts,
                            recurring.failureInWords()),
                    Map.of("affected", all, "cuts", cuts));
        }
    }
}
