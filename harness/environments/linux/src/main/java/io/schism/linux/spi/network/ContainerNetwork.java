package io.schism.linux.spi.network;

import io.schism.linux.internal.shaper.Shaper;
import io.schism.linux.spi.machine.Machine;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProbeResults;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Impairs the network between containers. Thread-safe.
 *
 * <p>Partitions and connection resets always use packet filter rules. Other impairments of peer links use netem if the
 * kernel has it. The remaining cases use the packet filter where it suffices, and otherwise a userspace shaper that
 * reads packets from an NFQUEUE. Client links never use netem.
 */
public final class ContainerNetwork implements NetworkControl, AutoCloseable {
    /**
     * The command that removes all impairments in a sidecar, and its detour through the proxy. The shaper's end when
     * its shell exits.
     */
    public static final String HEAL_ALL =
            "nft delete table inet schism; nft delete table ip schism_dns; nft delete table ip schism_proxy";

    /** The command that removes netem from a device that belongs to the run. */
    public static final String HEAL_NETEM =
            "tc qdisc del dev " + Netem.DEVICE + " root; tc qdisc del dev " + Netem.DEVICE + " clsact";

    /** The port of the discard protocol, on which no container listens. */
    private static final int DISCARD_PORT = 9;

    private final PacketFilter filter;
    private final NetemLinks netem;
    private final ShaperLinks shaper;
    private final LinkProbes probes;

    /**
     * Creates the network control of a run.
     *
     * @param sidecar returns the sidecar of a node or of {@link Node#CLIENTS}
     * @param ownsDevices whether the network devices belong to the run and outlive restarts, which netem requires
     * @param shaper the command that runs a shaper in a sidecar, without arguments
     * @param executor runs commands in several containers concurrently
     */
    public ContainerNetwork(
            List<Node> nodes,
            Function<Node, ? extends Machine> sidecar,
            boolean ownsDevices,
            String shaper,
            Executor executor) {
        Machines sidecars = new Machines(
                nodes,
                node -> sidecar.apply(node).addresses(),
                (node, command) -> sidecar.apply(node).shell().run(command),
                executor);
        this.filter = new PacketFilter(sidecar, sidecars, PacketFilter::matchAddress);
        this.netem = ownsDevices
                ? new NetemLinks(sidecars)
                : new NetemLinks(sidecars, "Schism leaves the devices of your containers unchanged");
        this.shaper = new ShaperLinks(sidecars, shaper);
        this.probes = new LinkProbes(sidecar, sidecars, DISCARD_PORT);
    }

    /** Opens, ahead of time, the nft and shell sessions that partitions and link probes use in a node's sidecar. */
    public void preparePartitions(Node node) {
        probes.prepare(node);
        filter.prepare(node);
    }

    /** Closes the sessions in a sidecar that is being replaced. */
    public void forget(Node node) {
        probes.forget(node);
        filter.forget(node);
    }

    /** Prepares a node's sidecar for packet faults. */
    public void preparePackets(Node node) {
        if (netem.unsupportedReason().isPresent()) {
            shaper.prepare(node);
        }
    }

    /** Describes the mechanisms that impair packets, and why any are unavailable. */
    @Override
    public Optional<String> mechanism() {
        return Optional.of(netem.unsupportedReason()
                .map(netemReason -> shaper.unsupportedReason()
                                .map(queueReason -> "packet filter only, no NFQUEUE (" + queueReason + ")")
                                .orElse("packet filter and NFQUEUE shaper")
                        + "; no tc netem: " + netemReason)
                .orElse("tc netem between nodes"
                        + shaper.unsupportedReason()
                                .map(queueReason -> "; no NFQUEUE for client links: " + queueReason)
                                .orElse("; NFQUEUE shaper for client links")));
    }

    @Override
    public Optional<String> unsupportedReason(LinkImpairment impairment) {
        PacketImpairment packets = PacketImpairment.of(impairment);
        boolean byNetem =
                packets.netem().isPresent() && netem.unsupportedReason().isEmpty();
        return byNetem || packets.rule().isPresent() ? Optional.empty() : shaperUnsupportedReason(packets);
    }

    private Optional<String> shaperUnsupportedReason(PacketImpairment impairment) {
        return shaper.unsupportedReason()
                .map(reason -> impairment.kind() + " needs tc netem ("
                        + netem.unsupportedReason().orElse("which cannot impair client links")
                        + ") or NFQUEUE, which is unavailable (" + reason
                        + "); use a kernel with CONFIG_NET_SCH_NETEM, CONFIG_NFT_QUEUE or CONFIG_NETFILTER_XT_TARGET_NFQUEUE and an"
                        + " engine that runs as root, or use --env local for delays and rate limits");
    }

    @Override
    public ActiveLinkImpairment impair(LinkImpairment impairment, Collection<Link> links) {
        PacketImpairment packets = PacketImpairment.of(impairment);
        if (packets.netem().isEmpty() || netem.unsupportedReason().isPresent()) {
            return injectWithoutNetem(packets, links);
        }
        Netem byNetem = packets.netem().get();
        List<Link> clients =
                links.stream().filter(ContainerNetwork::isClientLink).toList();
        List<Link> peers = links.stream().filter(link -> !isClientLink(link)).toList();
        if (clients.isEmpty()) {
            return netem.impose(byNetem, peers);
        }
        ActiveLinkImpairment first = injectWithoutNetem(packets, clients);
        if (peers.isEmpty()) {
            return first;
        }
        try {
            return new CompositeImpairment(first, netem.impose(byNetem, peers));
        } catch (FaultException e) {
            first.close();
            throw e;
        }
    }

    private ActiveLinkImpairment injectWithoutNetem(PacketImpairment impairment, Collection<Link> links) {
        if (impairment.rule().isPresent()) {
            return filter.impose(impairment.rule().get(), links);
        }
        shaperUnsupportedReason(impairment).ifPresent(reason -> {
            throw new FaultException(reason);
        });
        return shaper.impose(impairment.shaper().orElseThrow(), links);
    }

    private static boolean isClientLink(Link link) {
        return link.from().equals(Node.CLIENTS) || link.to().equals(Node.CLIENTS);
    }

    @Override
    public Optional<ProbeResults> probe(Collection<Link> links) {
        return probes.probe(links);
    }

    /** Ends the nft and shell processes that were kept open in the nodes' sidecar containers. */
    @Override
    public void close() {
        probes.close();
        filter.close();
    }

    /**
     * An impairment in two parts: the packet filter or the shaper impairs the client links, and netem the peer links.
     */
    private record CompositeImpairment(ActiveLinkImpairment first, ActiveLinkImpairment second)
            implements ActiveLinkImpairment {
        @Override
        public long affected() {
            return first.affected() + second.affected();
        }

        @Override
        public String unit() {
            return first.unit();
        }

        /** Closes both parts, even if the first fails. */
        @Override
        public void close() {
            List<FaultException> failures = new ArrayList<>();
            for (ActiveLinkImpairment part : List.of(first, second)) {
                try {
                    part.close();
                } catch (FaultException e) {
                    failures.add(e);
                }
            }
            if (!failures.isEmpty()) {
                throw failures.get(0);
            }
        }
    }

    /** Returns the main class of the shaper, which a sidecar runs where the kernel has no netem. */
    public static Class<?> shaper() {
        return Shaper.class;
    }
}
