package io.schism.docker.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.tap.Tappable;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProbeResults;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Sends the traffic between containers through the agent's proxy. In each node's network namespace, a NAT rule
 * redirects connections to the peer ports of the others, so no peer URL changes. The source address identifies the
 * sender. Clients run on this machine, so their links have a proxy here, which can refuse connections while a node is
 * down. Thread-safe.
 *
 * <p>Other protocols bypass the proxy, so partitions and resets are also applied to packets.
 */
final class PeerProxy implements NetworkControl, AutoCloseable {
    private static final String CHAINS = """
            add table ip schism_proxy
            add chain ip schism_proxy redirect_peers { type nat hook output priority -100; }
            add chain ip schism_proxy choose_source { type nat hook postrouting priority 100; }
            flush chain ip schism_proxy redirect_peers
            flush chain ip schism_proxy choose_source
            """;

    private final Tappable.Relay relay;
    private final AgentContainer agent;
    private final Helpers helpers;
    private final String agentNamespace;
    private final Supplier<NetworkControl> packets;
    private final Map<Node, Member> members = new ConcurrentHashMap<>();

    /** A node, with the proxy's ports for it, and the agent's address on its network. */
    private record Member(
            Sidecar sidecar, int peerPort, String agentAddress, int forPeers, InetSocketAddress forClients) {}

    /** Creates a proxy without nodes. {@code packets} impairs what bypasses it. */
    PeerProxy(AgentContainer agent, Helpers helpers, Sidecar clients, Supplier<NetworkControl> packets) {
        this.relay = lender().orElseThrow().relay();
        this.agent = agent;
        this.helpers = helpers;
        this.agentNamespace = clients.sidecarId();
        this.packets = packets;
    }

    /** Returns the environment that has the proxy, if it is installed. */
    static Optional<Tappable.Relay.Lender> lender() {
        return ServiceLoader.load(EnvironmentProvider.class).stream()
                .filter(provider -> Tappable.Relay.Lender.class.isAssignableFrom(provider.type()))
                .map(provider -> (Tappable.Relay.Lender) provider.get())
                .findFirst();
    }

    /** Returns why containers cannot use the proxy, or empty if they can. Tries it from a sidecar. */
    static Optional<String> unsupportedReason(Sidecar sidecar) {
        if (lender().isEmpty()) {
            return Optional.of("the proxy is not installed; add io.schism:schism-local");
        }
        try {
            sidecar.shell()
                    .run("nft --check -f - <<'EOF'\n" + CHAINS
                            + "add rule ip schism_proxy choose_source ct status dnat masquerade\nEOF");
            return Optional.empty();
        } catch (FaultException e) {
            return Optional.of(
                    "the engine's kernel has no NAT for nftables; run modprobe -a nft_chain_nat nft_nat nft_masq nft_ct on its machine");
        }
    }

    /**
     * Opens the ports for a node whose sidecar owns its addresses. Then {@link #redirect} every node.
     *
     * @param clientTarget where this machine reaches the node's client port
     */
    synchronized void add(Sidecar sidecar, InetSocketAddress clientTarget, int peerPort) {
        Node node = sidecar.node();
        try {
            int forPeers = agent.control.openPeerPort(node, sidecar.addresses(), peerPort);
            members.put(
                    node,
                    new Member(
                            sidecar,
                            peerPort,
                            joinNetworkOf(sidecar),
                            forPeers,
                            relay.openClientPort(node, clientTarget)));
        } catch (FaultException | UncheckedIOException e) {
            throw new EnvironmentException(
                    "cannot open a proxy port for " + node + " (" + e.getMessage() + "); use --protocol off", e);
        }
    }

    /** Connects the agent to the first network of a node, and returns its address there. */
    private String joinNetworkOf(Sidecar sidecar) {
        String network = helpers.addresses(sidecar.sidecarId()).entrySet().stream()
                .filter(entry -> entry.getValue().equals(sidecar.address()))
                .findFirst()
                .orElseThrow()
                .getKey();
        helpers.join(agentNamespace, Set.of(network));
        return Objects.requireNonNull(helpers.addresses(agentNamespace).get(network));
    }

    Set<Node> nodes() {
        return Set.copyOf(members.keySet());
    }

    /** Redirects a node's connections to all other nodes. The rules end with the sidecar's shell, like its faults. */
    void redirect(Node node) {
        StringBuilder rules = new StringBuilder(CHAINS);
        String host = member(node).agentAddress;
        members.forEach((other, peer) -> {
            if (!other.equals(node)) {
                rules.append("add rule ip schism_proxy redirect_peers ip daddr { %s } tcp dport %s dnat to %s:%s\n"
                        .formatted(String.join(", ", peer.sidecar.addresses()), peer.peerPort, host, peer.forPeers));
            }
        });
        // The source address was chosen for the peer, which may be on another network than the proxy.
        rules.append("add rule ip schism_proxy choose_source ip daddr %s ct status dnat masquerade\n".formatted(host));
        member(node).sidecar.shell().run("nft -f - <<'EOF'\n" + rules + "EOF");
    }

    InetSocketAddress clientAddress(Node node) {
        return member(node).forClients;
    }

    private Member member(Node node) {
        return Objects.requireNonNull(members.get(node), node + " has not been started");
    }

    /** Returns the proxy of the clients' links. */
    Tappable.Relay relay() {
        return relay;
    }

    @Override
    public Optional<String> unsupportedReason(LinkImpairment impairment) {
        return relay.unsupportedReason(impairment)
                .map(reason -> "Schism's proxy carries the TCP streams of this run, not packets; use --protocol off");
    }

    @Override
    public ActiveLinkImpairment impair(LinkImpairment impairment, Collection<Link> links) {
        boolean cuts = impairment instanceof LinkImpairment.Drop || impairment instanceof LinkImpairment.Reset;
        List<Link> proxied = links.stream().filter(this::carries).toList();
        List<Link> direct = links.stream()
                .filter(link -> cuts ? !isOfClients(link) : !carries(link))
                .toList();
        if (proxied.isEmpty()) {
            return packets.get().impair(impairment, links);
        }
        List<Link> ofClients = proxied.stream().filter(PeerProxy::isOfClients).toList();
        List<Link> ofPeers = proxied.stream().filter(link -> !isOfClients(link)).toList();
        List<ActiveLinkImpairment> parts = new ArrayList<>();
        try {
            if (!ofPeers.isEmpty()) {
                parts.add(agent.impaired(agent.control.impairLinks(impairment, ofPeers)));
            }
            if (!ofClients.isEmpty()) {
                parts.add(relay.impair(impairment, ofClients));
            }
            if (!direct.isEmpty()) {
                parts.add(packets.get().impair(impairment, direct));
            }
            return parts.stream().reduce(Both::new).orElseThrow();
        } catch (RuntimeException e) {
            parts.forEach(part -> FaultException.rollBack(e, part::close));
            throw e;
        }
    }

    private boolean carries(Link link) {
        return Stream.of(link.from(), link.to()).allMatch(end -> end.equals(Node.CLIENTS) || members.containsKey(end));
    }

    private static boolean isOfClients(Link link) {
        return link.from().equals(Node.CLIENTS) || link.to().equals(Node.CLIENTS);
    }

    /** Probes only the links of other services, because probes would bypass the proxy. */
    @Override
    public Optional<ProbeResults> probe(Collection<Link> links) {
        return links.stream().anyMatch(this::carries)
                ? Optional.empty()
                : packets.get().probe(links);
    }

    @Override
    public Map<Link, Long> bytesSent() {
        Map<Link, Long> bytes = new HashMap<>(relay.bytesSent());
        agent.attempt(
                () -> agent.control.bytesSent().forEach(sent -> bytes.merge(sent.link(), sent.bytes(), Long::sum)));
        return bytes;
    }

    @Override
    public void close() {
        relay.close();
    }

    /** An impairment in two places. If their units differ, the second counts only if the first has affected nothing. */
    private record Both(ActiveLinkImpairment first, ActiveLinkImpairment second) implements ActiveLinkImpairment {
        private ActiveLinkImpairment counted() {
            return first.affected() > 0 ? first : second;
        }

        @Override
        public long affected() {
            return first.unit().equals(second.unit())
                    ? first.affected() + second.affected()
                    : counted().affected();
        }

        @Override
        public String unit() {
            return counted().unit();
        }

        @Override
        public Optional<String> idleReason() {
            return counted().idleReason();
        }

        @Override
        public void close() {
            try (first) {
                second.close();
            }
        }
    }
}
