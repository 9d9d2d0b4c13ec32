package io.schism.docker.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.provider.EnvironmentProvider;
import io.schism.api.spi.tap.Tappable;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProbeResults;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Comparator;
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
 * Sends the traffic of containers on this machine through the proxy of the local environment. In each node's network
 * namespace, a NAT rule redirects connections to the peer ports of the others, so no peer URL changes. The source
 * address identifies the sender. Thread-safe.
 *
 * <p>Other protocols bypass the proxy, so partitions and resets are also applied to packets.
 */
final class PeerProxy implements NetworkControl, AutoCloseable {
    private static final int PROBE_TIMEOUT_MILLIS = 200;
    private static final String CHAINS = """
            add table ip schism_proxy
            add chain ip schism_proxy redirect_peers { type nat hook output priority -100; }
            add chain ip schism_proxy choose_source { type nat hook postrouting priority 100; }
            flush chain ip schism_proxy redirect_peers
            flush chain ip schism_proxy choose_source
            """;

    private final Tappable.Relay relay;
    private final Supplier<NetworkControl> packets;
    private final Map<Node, Member> members = new ConcurrentHashMap<>();

    /** A node, with the proxy's ports for it. */
    private record Member(Sidecar sidecar, int peerPort, InetSocketAddress forPeers, InetSocketAddress forClients) {}

    /** Creates a proxy without nodes. {@code packets} impairs what bypasses it. */
    PeerProxy(Tappable.Relay.Lender lender, Supplier<NetworkControl> packets) {
        this.relay = lender.relay();
        this.packets = packets;
    }

    /** Returns the environment that has the proxy, if it is installed. */
    static Optional<Tappable.Relay.Lender> lender() {
        return ServiceLoader.load(EnvironmentProvider.class).stream()
                .filter(provider -> Tappable.Relay.Lender.class.isAssignableFrom(provider.type()))
                .map(provider -> (Tappable.Relay.Lender) provider.get())
                .findFirst();
    }

    /** Returns why containers cannot use a proxy in this process, or empty if they can. Tries it from a sidecar. */
    static Optional<String> unsupportedReason(Sidecar sidecar) {
        if (lender().isEmpty()) {
            return Optional.of("the proxy is not installed; add io.schism:schism-local");
        }
        try (ServerSocket listener = new ServerSocket(0, 1, hostAddress(sidecar))) {
            listener.setSoTimeout(PROBE_TIMEOUT_MILLIS);
            sidecar.shell()
                    .run("timeout 2 bash -c ': </dev/tcp/"
                            + listener.getInetAddress().getHostAddress() + "/" + listener.getLocalPort()
                            + "' && nft -f - <<'EOF'\n" + CHAINS + "EOF");
            listener.accept().close();
            return Optional.empty();
        } catch (IOException | FaultException e) {
            return Optional.of("containers cannot connect to Schism's proxy; use an engine on this machine that runs as"
                    + " root, and let its bridges through the firewall");
        }
    }

    /** Returns the address of this machine on a container's network. */
    private static InetAddress hostAddress(Sidecar sidecar) throws IOException {
        int container = bits(InetAddress.getByName(sidecar.address()));
        return NetworkInterface.networkInterfaces()
                .flatMap(device -> device.getInterfaceAddresses().stream())
                .filter(own -> own.getAddress() instanceof Inet4Address
                        && Integer.numberOfLeadingZeros(bits(own.getAddress()) ^ container)
                                >= own.getNetworkPrefixLength())
                .max(Comparator.comparingInt(InterfaceAddress::getNetworkPrefixLength))
                .map(InterfaceAddress::getAddress)
                .orElseThrow(() -> new IOException("this machine is not on the network of " + sidecar.node()));
    }

    private static int bits(InetAddress address) {
        return ByteBuffer.wrap(address.getAddress()).getInt();
    }

    /** Opens the ports for a node whose sidecar owns its addresses. Then {@link #redirect} every node. */
    void add(Sidecar sidecar, int clientPort, int peerPort) {
        Node node = sidecar.node();
        try {
            InetSocketAddress forPeers = relay.openPeerPort(
                    node, hostAddress(sidecar), new InetSocketAddress(sidecar.address(), peerPort), this::nodeAt);
            InetSocketAddress forClients =
                    relay.openClientPort(node, new InetSocketAddress(sidecar.address(), clientPort));
            members.put(node, new Member(sidecar, peerPort, forPeers, forClients));
        } catch (IOException | UncheckedIOException e) {
            throw new EnvironmentException(
                    "cannot open a proxy port for " + node + " (" + e.getMessage() + "); use --protocol off", e);
        }
    }

    private Optional<Node> nodeAt(InetAddress address) {
        return members.values().stream()
                .map(Member::sidecar)
                .filter(sidecar -> sidecar.addresses().contains(address.getHostAddress()))
                .map(Sidecar::node)
                .findFirst();
    }

    Set<Node> nodes() {
        return Set.copyOf(members.keySet());
    }

    /** Redirects a node's connections to all other nodes. The rules end with the sidecar's shell, like its faults. */
    void redirect(Node node) {
        StringBuilder rules = new StringBuilder(CHAINS);
        members.forEach((other, peer) -> {
            if (!other.equals(node)) {
                String host = peer.forPeers.getAddress().getHostAddress();
                rules.append("add rule ip schism_proxy redirect_peers ip daddr { %s } tcp dport %s dnat to %s:%s\n"
                        .formatted(
                                String.join(", ", peer.sidecar.addresses()),
                                peer.peerPort,
                                host,
                                peer.forPeers.getPort()));
                // The source address was chosen for the peer, which may be on another network than the proxy.
                rules.append("add rule ip schism_proxy choose_source ip daddr %s ct status dnat masquerade\n"
                        .formatted(host));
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
        ActiveLinkImpairment streams = relay.impair(impairment, proxied);
        try {
            return direct.isEmpty() ? streams : new Both(streams, packets.get().impair(impairment, direct));
        } catch (RuntimeException e) {
            streams.close();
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
        return relay.bytesSent();
    }

    @Override
    public void close() {
        relay.close();
    }

    /** An impairment in the proxy and in the packet filter. Counts packets only if it has affected no stream. */
    private record Both(ActiveLinkImpairment streams, ActiveLinkImpairment packets) implements ActiveLinkImpairment {
        private ActiveLinkImpairment counted() {
            return streams.affected() > 0 ? streams : packets;
        }

        @Override
        public long affected() {
            return counted().affected();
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
            try (streams) {
                packets.close();
            }
        }
    }
}
