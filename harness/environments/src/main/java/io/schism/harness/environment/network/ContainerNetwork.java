package io.schism.harness.environment.network;

import io.schism.harness.environment.machine.Machine;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.LinkImpairment;
import io.schism.nemesis.target.NetworkControl;
import io.schism.nemesis.target.NetworkControl.Imposed;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProbeAnswers;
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
 * reads packets from an NFQUEUE. Client links never use netem, because it only acts on packets that leave a sidecar,
 * and the clients have no sidecar.
 */
public final class ContainerNetwork implements NetworkControl, AutoCloseable {
    /** The port of the discard protocol, on which no container listens. */
    private static final int DISCARD = 9;

    private final PacketFilter filter;
    private final NetemLinks netem;
    private final ShaperLinks shaper;
    private final Probes probes;

    /**
     * Creates the network control of a run.
     *
     * @param gateway the source address of clients on the host
     * @param shaper the command that runs a shaper in a sidecar, without arguments
     * @param parallel runs commands in several containers concurrently
     */
    public ContainerNetwork(
            List<Node> nodes, Function<Node, ? extends Machine> pod, String gateway, String shaper, Executor parallel) {
        Machines pods = new Machines(
                nodes,
                node -> pod.apply(node).address(),
                (node, command) -> pod.apply(node).shell().run(command),
                gateway,
                parallel);
        this.filter = new PacketFilter(pod, pods, PacketFilter::ofAddress);
        this.netem = new NetemLinks(pods);
        this.shaper = new ShaperLinks(pods, shaper);
        this.probes = new Probes(pod, pods, DISCARD);
    }

    /** Opens the sessions for partitions and probes in a node's sidecar ahead of time. */
    public void prepareCuts(Node node) {
        probes.prepare(node);
        filter.prepare(node);
    }

    /** Prepares a node's sidecar for packet faults. */
    public void preparePackets(Node node) {
        if (netem.refusal().isPresent()) {
            shaper.prepare(node);
        }
    }

    /** Describes the mechanisms that impair packets, and why any are unavailable. */
    @Override
    public Optional<String> means() {
        return Optional.of(netem.refusal()
                .map(why -> shaper.refusal()
                                .map(none -> "packet filter only, no NFQUEUE (" + none + ")")
                                .orElse("packet filter and NFQUEUE shaper")
                        + "; no tc netem: " + why)
                .orElse("tc netem between nodes"
                        + shaper.refusal()
                                .map(none -> "; no NFQUEUE for client links: " + none)
                                .orElse("; NFQUEUE shaper for client links")));
    }

    @Override
    public Optional<String> refusal(LinkImpairment impairment) {
        PacketImpairment packets = PacketImpairment.of(impairment);
        boolean byNetem = packets.netem().isPresent() && netem.refusal().isEmpty();
        return byNetem || packets.rule().isPresent() ? Optional.empty() : shaperRefusal(packets);
    }

    private Optional<String> shaperRefusal(PacketImpairment impairment) {
        return shaper.refusal()
                .map(reason -> impairment.kind() + " needs tc netem ("
                        + netem.refusal().orElse("which cannot impair client links")
                        + ") or NFQUEUE, which is unavailable (" + reason
                        + "); use a kernel with CONFIG_NET_SCH_NETEM, CONFIG_NFT_QUEUE or CONFIG_NETFILTER_XT_TARGET_NFQUEUE and an"
                        + " engine that runs as root, or use --env local for delays and rate limits");
    }

    @Override
    public Imposed impose(LinkImpairment impairment, Collection<Link> links) {
        PacketImpairment packets = PacketImpairment.of(impairment);
        if (packets.netem().isEmpty() || netem.refusal().isPresent()) {
            return withoutNetem(packets, links);
        }
        Netem byNetem = packets.netem().get();
        List<Link> clients = links.stream().filter(ContainerNetwork::ofClients).toList();
        List<Link> peers = links.stream().filter(link -> !ofClients(link)).toList();
        if (clients.isEmpty()) {
            return netem.impose(byNetem, peers);
        }
        Imposed first = withoutNetem(packets, clients);
        if (peers.isEmpty()) {
            return first;
        }
        try {
            return new Both(first, netem.impose(byNetem, peers));
        } catch (FaultException e) {
            first.close();
            throw e;
        }
    }

    private Imposed withoutNetem(PacketImpairment impairment, Collection<Link> links) {
        if (impairment.rule().isPresent()) {
            return filter.impose(impairment.rule().get(), links);
        }
        shaperRefusal(impairment).ifPresent(reason -> {
            throw new FaultException(reason);
        });
        return shaper.impose(impairment.shaper().orElseThrow(), links);
    }

    private static boolean ofClients(Link link) {
        return link.from().equals(Node.CLIENTS) || link.to().equals(Node.CLIENTS);
    }

    @Override
    public Optional<ProbeAnswers> probe(Collection<Link> links) {
        return probes.probe(links);
    }

    /** Closes the sessions in the sidecars. */
    @Override
    public void close() {
        probes.close();
        filter.close();
    }

    /** An impairment applied through two mechanisms. */
    private record Both(Imposed first, Imposed second) implements Imposed {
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
            for (Imposed half : List.of(first, second)) {
                try {
                    half.close();
                } catch (FaultException e) {
                    failures.add(e);
                }
            }
            if (!failures.isEmpty()) {
                throw failures.get(0);
            }
        }
    }
}
