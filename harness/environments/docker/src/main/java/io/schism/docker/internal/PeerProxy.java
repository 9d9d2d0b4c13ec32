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
 * Sends all TCP traffic between containers through the agent's proxy, whatever its port. Clients run on this machine,
 * so their links have a proxy here, which can refuse connections while a node is down. Thread-safe.
 *
 * <p>NAT hides the detour at both ends, because some systems learn or authenticate their peers by source address. Each
 * address of a node has a <em>tag</em>, which a SYN carries in its DSCP field:
 *
 * <ol>
 *   <li>The sender tags the SYN with its destination, and redirects it to the same port of the agent.
 *   <li>The agent redirects it to the proxy's port for that destination. The original port moves into the last two
 *       bytes of a local address, where a Java program can read it.
 *   <li>The proxy connects to the destination with the tag of the sender, and the receiver restores the source address.
 * </ol>
 *
 * <p>Other protocols bypass the proxy, so partitions and resets are also applied to packets.
 */
final class PeerProxy implements NetworkControl, AutoCloseable {
    /** The DSCP field has six bits, and 0 means untagged. */
    private static final int MAX_TAG = 63;

    private static final String CHAINS = """
            add table ip schism_proxy
            add chain ip schism_proxy tag { type filter hook output priority -150; }
            add chain ip schism_proxy to_agent { type nat hook output priority -100; }
            add chain ip schism_proxy to_proxy { type nat hook prerouting priority -100; }
            add chain ip schism_proxy from_proxy { type nat hook input priority 100; }
            """;

    /** Reserved addresses (RFC 1112), which the agent treats as its own. */
    private static final String PORT_ADDRESSES = "240.0.0.0/16";

    /** Takes a tag and the proxy's port. The first 32 bits of the TCP header end with the destination port. */
    private static final String TO_PROXY = "add rule ip schism_proxy to_proxy meta l4proto tcp ip dscp %s"
            + " dnat to (@th,0,32 & 0xffff | 0xf0000000):%s\n";

    /** Takes a tag, the peer's address that it stands for, and the agent's address on the same network. */
    private static final String THROUGH_AGENT = """
            add rule ip schism_proxy tag ip daddr %2$s tcp flags & (syn | ack) == syn ip dscp set %1$s
            add rule ip schism_proxy to_agent ip daddr %2$s meta l4proto tcp dnat to %3$s
            add rule ip schism_proxy from_proxy ip saddr %3$s ip dscp %1$s snat to %2$s
            """;

    private final Tappable.Relay relay;
    private final AgentContainer agent;
    private final Helpers helpers;
    private final Sidecar agentNamespace;
    private final Supplier<NetworkControl> packets;
    private final Map<Node, Member> members = new ConcurrentHashMap<>();

    private int lastTag;

    /** A node, with the proxy's port for its clients. */
    private record Member(Sidecar sidecar, List<Endpoint> endpoints, InetSocketAddress forClients) {}

    /** An address of a node, with the ID of its network and the agent's address there. */
    private record Endpoint(int tag, String network, String address, String agentAddress) {}

    /** Creates a proxy without nodes. {@code packets} impairs what bypasses it. */
    PeerProxy(AgentContainer agent, Helpers helpers, Sidecar clients, Supplier<NetworkControl> packets) {
        this.relay = lender().orElseThrow().relay();
        this.agent = agent;
        this.helpers = helpers;
        this.agentNamespace = clients;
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
            String rules = TO_PROXY.formatted(1, 1) + THROUGH_AGENT.formatted(1, "192.0.2.1", "192.0.2.2");
            sidecar.shell().run("nft --check -f - <<'EOF'\n" + CHAINS + rules + "EOF");
            return Optional.empty();
        } catch (FaultException e) {
            return Optional.of(
                    "the engine's kernel has no NAT for nftables; run modprobe -a nft_chain_nat nft_nat on its machine");
        }
    }

    /**
     * Opens the ports for a node whose sidecar owns its addresses. Then {@link #redirect} every node.
     *
     * @param clientTarget where this machine reaches the node's client port
     */
    synchronized void add(Sidecar sidecar, InetSocketAddress clientTarget) {
        Node node = sidecar.node();
        try {
            members.put(node, new Member(sidecar, openPeerPorts(sidecar), relay.openClientPort(node, clientTarget)));
        } catch (FaultException | UncheckedIOException e) {
            throw new EnvironmentException(
                    "cannot open a proxy port for " + node + " (" + e.getMessage() + "); use --protocol off", e);
        }
    }

    /** Connects the agent to the networks of a node, and opens a proxy port for its address on each. */
    private List<Endpoint> openPeerPorts(Sidecar sidecar) {
        Map<String, String> addresses = helpers.addresses(sidecar.sidecarId());
        if (lastTag + addresses.size() > MAX_TAG) {
            throw new FaultException("the nodes have more than " + MAX_TAG + " addresses");
        }
        helpers.join(agentNamespace.sidecarId(), addresses.keySet());
        Map<String, String> ofAgent = helpers.addresses(agentNamespace.sidecarId());

        List<Endpoint> endpoints = new ArrayList<>();
        StringBuilder rules = new StringBuilder(CHAINS);
        addresses.forEach((network, address) -> {
            int tag = ++lastTag;
            rules.append(TO_PROXY.formatted(tag, agent.control.openPeerPort(sidecar.node(), address, tag)));
            endpoints.add(new Endpoint(tag, network, address, Objects.requireNonNull(ofAgent.get(network))));
        });
        agentNamespace
                .shell()
                .run("ip route replace local " + PORT_ADDRESSES + " dev lo && nft -f - <<'EOF'\n" + rules + "EOF");
        return endpoints;
    }

    /**
     * Follows a stopped node to a new sidecar on the same networks. A connection to an old address is no longer
     * redirected, so a peer that keeps using one gets no response, as it would without the proxy.
     *
     * @param clientTarget see {@link #add}
     */
    synchronized void move(Sidecar sidecar, InetSocketAddress clientTarget) {
        Node node = sidecar.node();
        Map<String, String> addresses = helpers.addresses(sidecar.sidecarId());
        List<Endpoint> endpoints = member(node).endpoints.stream()
                .map(at -> new Endpoint(
                        at.tag, at.network, Objects.requireNonNull(addresses.get(at.network)), at.agentAddress))
                .toList();
        members.put(node, new Member(sidecar, endpoints, member(node).forClients));
        // The agent comes last, or it could take a connection for an old address to the new one.
        nodes().forEach(this::redirect);
        endpoints.forEach(at -> agent.control.movePeerPort(at.tag, at.address));
        relay.moveClientPort(node, clientTarget);
    }

    Set<Node> nodes() {
        return Set.copyOf(members.keySet());
    }

    /** Redirects a node's connections to all other nodes. The rules end with the sidecar's shell, like its faults. */
    void redirect(Node node) {
        StringBuilder rules = new StringBuilder(CHAINS).append("flush table ip schism_proxy\n");
        members.forEach((other, peer) -> {
            if (!other.equals(node)) {
                peer.endpoints.forEach(
                        at -> rules.append(THROUGH_AGENT.formatted(at.tag, at.address, at.agentAddress)));
            }
        });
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
