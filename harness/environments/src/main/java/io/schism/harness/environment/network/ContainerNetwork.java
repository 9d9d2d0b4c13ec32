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
 * The network between containers. Links between nodes are impaired by the kernel's netem where the kernel has it. All else is done by the packet
 * filter and, where that is not enough, by a shaper program that gets the packets from the kernel. Cuts and resets are always rules of the
 * packet filter. Links of clients cannot use netem: it works on packets that leave a pod, and those of clients only arrive. Safe for
 * several threads.
 */
public final class ContainerNetwork implements NetworkControl, AutoCloseable {
    /** A port of an old service that no container offers. */
    private static final int DISCARD = 9;

    private final PacketFilter filter;
    private final NetemLinks netem;
    private final ShaperLinks shaper;
    private final Probes probes;

    /**
     * The network of a run.
     *
     * @param gateway the address from which clients on the host come
     * @param shaper the command that runs a shaper in a pod, without its arguments
     * @param parallel runs the commands of several containers side by side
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

    /** Opens what cuts and probes need in the pod of a node, before they are needed. */
    public void prepareCuts(Node node) {
        probes.prepare(node);
        filter.prepare(node);
    }

    /** Makes the pod of a node ready for packet faults. */
    public void preparePackets(Node node) {
        if (netem.refusal().isPresent()) {
            shaper.prepare(node);
        }
    }

    /** How packets are impaired here, and why not by netem where it is missing. */
    @Override
    public Optional<String> means() {
        return Optional.of(netem.refusal()
                .map(why -> shaper.refusal()
                                .map(none -> "packet filter alone, no queue for packets (" + none + ")")
                                .orElse("packet filter, and a shaper on a queue for packets")
                        + "; no tc netem: " + why)
                .orElse("tc netem between nodes"
                        + shaper.refusal()
                                .map(none -> "; no queue for packets of clients: " + none)
                                .orElse("; a shaper on a queue for packets of clients")));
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
                        + netem.refusal().orElse("which does not reach links of clients")
                        + ") or a queue for packets, which is missing here (" + reason
                        + "); use a kernel with CONFIG_NET_SCH_NETEM, CONFIG_NFT_QUEUE or CONFIG_NETFILTER_XT_TARGET_NFQUEUE and an"
                        + " engine that runs as root; --env local can delay links and limit their rate without");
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

    /** Ends the programs that stay open in the pods. */
    @Override
    public void close() {
        probes.close();
        filter.close();
    }

    /** An impairment that is in force by two means. */
    private record Both(Imposed first, Imposed second) implements Imposed {
        @Override
        public long affected() {
            return first.affected() + second.affected();
        }

        @Override
        public String unit() {
            return first.unit();
        }

        /** Closes the second also when closing the first fails. */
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
