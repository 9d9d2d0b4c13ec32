package io.schism.nemesis.internal.network;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.Impact;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProbeResults;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
            .restrict("0 to 1", share -> share >= 0 && share <= 1);
    private static final Parameter<Duration> REORDER_DELAY =
            Parameter.duration("delay", "10ms", "the delay of the packets that are overtaken");
    private static final Parameter<Double> PROBABILITY = probability("0.2");
    private static final Parameter<Double> CORRUPTION_PROBABILITY = probability("0.05");
    private static final Parameter<Integer> RATE =
            Parameter.count("bytesPerSecond", "125000", "the bandwidth limit per link");

    static FaultFamily family() {
        return new FaultFamily(
                "packet",
                "Degrades the target's links without cutting them.",
                List.of(
                        variant(
                                "Delays packets.",
                                Intensity.LOW,
                                "delayed",
                                planned -> new LinkImpairment.Delay(
                                        planned.get(DELAY), planned.get(JITTER), planned.get(CORRELATION)),
                                DELAY,
                                JITTER,
                                CORRELATION),
                        variant(
                                "Drops packets.",
                                Intensity.MEDIUM,
                                "lost",
                                planned -> new LinkImpairment.Loss(planned.get(PROBABILITY)),
                                PROBABILITY),
                        variant(
                                "Duplicates packets.",
                                Intensity.MEDIUM,
                                "duplicated",
                                planned -> new LinkImpairment.Duplicate(planned.get(PROBABILITY)),
                                PROBABILITY),
                        variant(
                                "Reorders packets.",
                                Intensity.MEDIUM,
                                "reordered",
                                planned -> new LinkImpairment.Reorder(
                                        planned.get(PROBABILITY), planned.get(REORDER_DELAY)),
                                PROBABILITY,
                                REORDER_DELAY),
                        variant(
                                "Flips a bit in packets.",
                                Intensity.MEDIUM,
                                "corrupted",
                                planned -> new LinkImpairment.Corrupt(planned.get(CORRUPTION_PROBABILITY)),
                                CORRUPTION_PROBABILITY),
                        variant(
                                "Limits the bandwidth.",
                                Intensity.LOW,
                                "throttled",
                                planned -> new LinkImpairment.Rate(planned.get(RATE)),
                                RATE)));
    }

    private static FaultVariant variant(
            String summary,
            Intensity intensity,
            String verb,
            Function<PlannedFault, LinkImpairment> impairment,
            Parameter<?>... parameters) {
        LinkImpairment defaults = impairment.apply(PlannedFault.DEFAULTS);
        boolean onStreams = defaults instanceof LinkImpairment.Delay || defaults instanceof LinkImpairment.Rate;
        List<Parameter<?>> all = new ArrayList<>(List.of(parameters));
        all.add(LinkScope.LINKS);
        return FaultVariant.of(summary)
                .causes(Effect.IMPAIRS_PACKETS)
                .verifiedBy(
                        "the number of bytes or packets affected, and the success and latency of probes where supported")
                .minIntensity(intensity)
                .minNodes(2)
                .needs(
                        onStreams ? Control.PACKETS : Control.SINGLE_PACKETS,
                        packets -> packets.unsupportedReason(defaults))
                .parameters(all.toArray(new Parameter<?>[0]))
                .targets(Target.values())
                .named(
                        defaults.kind(),
                        (planned, nodes, controls, random) -> new PacketFault(
                                impairment.apply(planned),
                                verb,
                                nodes,
                                planned.get(LinkScope.LINKS).links(nodes, controls.nodes()),
                                controls.network()));
    }

    private static Parameter<Double> probability(String defaults) {
        return Parameter.number("probability", defaults, "the fraction of packets affected")
                .restrict("more than 0 and at most 1", share -> share > 0 && share <= 1);
    }

    @Override
    public String name() {
        boolean oneLink = nodes.size() == 2 && links.equals(LinkScope.BETWEEN.links(nodes, nodes));
        return impairment.kind() + (oneLink ? " between " : " around ") + Node.names(nodes);
    }

    @Override
    public Impact impact() {
        return Impact.on(nodes);
    }

    @Override
    public Optional<ProbeResults> probeBefore() {
        return network.probe(links);
    }

    @Override
    public ActiveFault inject() {
        return new ImpairedLinks(
                network.impair(impairment, links), verb, links, network, ImpairedLinks.Probing.INFORMATIONAL);
    }
}
