package io.schism.harness.environment.network;

import io.schism.harness.environment.machine.Machine;
import io.schism.harness.environment.network.Machines.End;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.LinkImpairment;
import io.schism.nemesis.target.NetworkControl;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProbeAnswers;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The network between machines that others use, too. A rule matches a packet only by the address of a peer and the ports of the run, or by the
 * port for clients, so that the connection over which we heal survives every fault. The ports are in the sets {@code peers} and {@code clients} of our
 * table: the machine's guard renews them, and the kernel forgets them ten seconds after it has stopped. Safe for several threads.
 */
public final class SshNetwork implements NetworkControl {
    private final PacketFilter filter;
    private final Probes probes;
    private final NetemDetours detours;

    /**
     * The network of a run.
     *
     * @param probePort a port of the run on which nothing listens
     * @param parallel runs the commands of several machines side by side
     */
    public SshNetwork(List<Node> nodes, Function<Node, ? extends Machine> machine, int probePort, Executor parallel) {
        Machines machines = new Machines(
                nodes,
                node -> machine.apply(node).address(),
                (node, command) -> machine.apply(node).shell().run(command),
                "",
                parallel);
        this.filter = new PacketFilter(machine, machines, SshNetwork::ofTheRun);
        this.detours = new NetemDetours(machines);
        this.probes = new Probes(machine, machines, probePort);
    }

    private static List<String> ofTheRun(End end) {
        if (end.other().equals(Node.CLIENTS)) {
            return List.of(end.outgoing() ? "tcp sport @clients" : "tcp dport @clients");
        }
        String peer = (end.outgoing() ? "ip daddr " : "ip saddr ") + end.address();
        return List.of(peer + " tcp dport @peers", peer + " tcp sport @peers");
    }

    /** Opens what cuts and probes need on the machine of a node, before they are needed. */
    public void prepare(Node node) {
        probes.prepare(node);
        filter.prepare(node);
    }

    @Override
    public Optional<String> refusal(LinkImpairment impairment) {
        return PacketImpairment.of(impairment).rule().isPresent() ? Optional.empty() : detours.refusal();
    }

    @Override
    public Imposed impose(LinkImpairment impairment, Collection<Link> links) {
        PacketImpairment packets = PacketImpairment.of(impairment);
        return packets.rule()
                .map(rule -> filter.impose(rule, links))
                .orElseGet(() -> detours.impose(packets.netem().orElseThrow(), links));
    }

    @Override
    public Optional<ProbeAnswers> probe(Collection<Link> links) {
        return probes.probe(links);
    }
}
