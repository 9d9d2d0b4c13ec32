package io.schism.linux.spi.network;

import io.schism.linux.spi.machine.Machine;
import io.schism.linux.spi.network.Machines.LinkEnd;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProbeResults;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Impairs the network between SSH hosts, which may also carry unrelated traffic. Thread-safe.
 *
 * <p>Rules match only a peer's address combined with the run's peer ports, or the run's client port, so the SSH
 * connection needed for healing survives every fault. The ports are stored in the nftables sets {@code peers} and
 * {@code clients}. The reaper, a cleanup process on each host, refreshes these sets, and their entries expire ten
 * seconds after the reaper stops.
 */
public final class SshNetwork implements NetworkControl {
    private final PacketFilter filter;
    private final LinkProbes probes;
    private final NetemRedirects redirects;

    /**
     * Creates the network control of a run.
     *
     * @param probePort one of the run's ports on which nothing listens
     * @param executor runs commands on several hosts concurrently
     */
    public SshNetwork(List<Node> nodes, Function<Node, ? extends Machine> machine, int probePort, Executor executor) {
        Machines machines = new Machines(
                nodes,
                node -> machine.apply(node).address(),
                (node, command) -> machine.apply(node).shell().run(command),
                "",
                executor);
        this.filter = new PacketFilter(machine, machines, SshNetwork::matchRunTraffic);
        this.redirects = new NetemRedirects(machines);
        this.probes = new LinkProbes(machine, machines, probePort);
    }

    private static List<String> matchRunTraffic(LinkEnd end) {
        if (end.remote().equals(Node.CLIENTS)) {
            return List.of(end.outgoing() ? "tcp sport @clients" : "tcp dport @clients");
        }
        String peer = (end.outgoing() ? "ip daddr " : "ip saddr ") + end.address();
        return List.of(peer + " tcp dport @peers", peer + " tcp sport @peers");
    }

    /** Opens, ahead of time, the nft and shell sessions that partitions and link probes use on a node's host. */
    public void prepare(Node node) {
        probes.prepare(node);
        filter.prepare(node);
    }

    @Override
    public Optional<String> unsupportedReason(LinkImpairment impairment) {
        return PacketImpairment.of(impairment).rule().isPresent() ? Optional.empty() : redirects.unsupportedReason();
    }

    @Override
    public ActiveLinkImpairment impair(LinkImpairment impairment, Collection<Link> links) {
        PacketImpairment packets = PacketImpairment.of(impairment);
        return packets.rule()
                .map(rule -> filter.impose(rule, links))
                .orElseGet(() -> redirects.impose(packets.netem().orElseThrow(), links));
    }

    @Override
    public Optional<ProbeResults> probe(Collection<Link> links) {
        return probes.probe(links);
    }
}
