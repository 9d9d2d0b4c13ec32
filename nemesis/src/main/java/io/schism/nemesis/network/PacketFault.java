package io.schism.nemesis.network;

import io.schism.nemesis.Fault;
import io.schism.nemesis.Healing;
import io.schism.nemesis.Impact;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.schedule.Parameter;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.schedule.Profile;
import io.schism.nemesis.schedule.Target;
import io.schism.nemesis.target.Control;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.LinkImpairment;
import io.schism.nemesis.target.NetworkControl;
import io.schism.nemesis.target.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Degrades the links of the target nodes with delay, loss, duplication, reordering, corruption or a rate limit.
 *
 * <h2>Phases</h2>
 * All links are impaired together and restored after the hold time.
 *
 * <h2>Failure modes</h2>
 * The fault cannot be verified if the links carry no traffic.
 */
record PacketFault(LinkImpairment impairment, String verb, List<Node> nodes, Set<Link> links, NetworkControl network)
        implements Fault {
    private static final Parameter<Duration> DELAY =
            Parameter.duration("delay", "50ms", "the delay added in each direction");
    private static final Parameter<Duration> JITTER =
            Parameter.duration("jitter", "10ms", "the maximum variation of the delay");
    private static final Parameter<Double> CORRELATION = Parameter.number(
                    "correlation", "0.25", "the correlation between consecutive delays")
            .in("0 to 1", share -> share >= 0 && share <= 1);
    private static final Parameter<Duration> OVERTAKEN =
            Parameter.duration("delay", "10ms", "the delay of the packets that are overtaken");
    private static final Parameter<Double> SOME = probability("0.2");
    private static final Parameter<Double> FEW = probability("0.05");
    private static final Parameter<Integer> RATE =
            Parameter.count("bytesPerSecond", "125000", "the bandwidth limit per link");

    static FaultFamily family() {
        return new FaultFamily(
                "packet",
                "Degrades the target's links without cutting them.",
                List.of(
                        variant(
                                "Delays packets.",
                                Profile.CALM,
                                "delayed",
                                planned -> new LinkImpairment.Delay(
                                        planned.get(DELAY), planned.get(JITTER), planned.get(CORRELATION)),
                                DELAY,
                                JITTER,
                                CORRELATION),
                        variant(
                                "Drops packets.",
                                Profile.NIGHTLY,
                                "lost",
                                planned -> new LinkImpairment.Loss(planned.get(SOME)),
                                SOME),
                        variant(
                                "Duplicates packets.",
                                Profile.NIGHTLY,
                                "duplicated",
                                planned -> new LinkImpairment.Duplicate(planned.get(SOME)),
                                SOME),
                        variant(
                                "Reorders packets.",
                                Profile.NIGHTLY,
                                "reordered",
                                planned -> new LinkImpairment.Reorder(planned.get(SOME), planned.get(OVERTAKEN)),
                                SOME,
                                OVERTAKEN),
                        variant(
                                "Flips a bit in packets.",
                                Profile.NIGHTLY,
                                "corrupted",
                                planned -> new LinkImpairment.Corrupt(planned.get(FEW)),
                                FEW),
                        variant(
                                "Limits the bandwidth.",
                                Profile.CALM,
                                "throttled",
                                planned -> new LinkImpairment.Rate(planned.get(RATE)),
                                RATE)));
    }

    private static FaultVariant variant(
            String summary,
            Profile profile,
            String verb,
            Function<PlannedFault, LinkImpairment> impairment,
            Parameter<?>... parameters) {
        LinkImpairment usual = impairment.apply(PlannedFault.USUAL);
        List<Parameter<?>> all = new ArrayList<>(List.of(parameters));
        all.add(Scope.LINKS);
        return FaultVariant.of(summary)
                .provedBy(
                        "the number of bytes or packets affected, and the success and latency of probes where supported")
                .from(profile)
                .fewestNodes(2)
                .needs(Control.PACKETS, packets -> packets.refusal(usual))
                .parameters(all.toArray(new Parameter<?>[0]))
                .targets(Target.values())
                .named(
                        usual.kind(),
                        (planned, nodes, controls, random) -> new PacketFault(
                                impairment.apply(planned),
                                verb,
                                nodes,
                                planned.get(Scope.LINKS).links(nodes, controls.nodes()),
                                controls.network()));
    }

    private static Parameter<Double> probability(String usual) {
        return Parameter.number("probability", usual, "the fraction of packets affected")
                .in("more than 0 and at most 1", share -> share > 0 && share <= 1);
    }

    @Override
    public String name() {
        return impairment.kind() + " around " + Node.names(nodes);
    }

    @Override
    public Impact impact() {
        return Impact.on(nodes);
    }

    @Override
    public Map<String, Object> before() {
        return ImpairedLinks.before(network, links);
    }

    @Override
    public Healing inject() {
        return new ImpairedLinks(
                network.impose(impairment, links), verb, links, network, ImpairedLinks.Probing.ANSWERED_OR_NOT);
    }
}
