package io.schism.linux.spi.network;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.Node;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Impairs links with netem on hosts whose network interface also carries unrelated traffic.
 *
 * <p>The interface's own qdisc is never changed. Instead, nftables rules created by {@code machine.sh} redirect the
 * run's packets through dedicated ifb devices. One device holds the {@link NetemBands}. Packets selected for
 * duplication or corruption use separate devices, as in {@link NetemLanes}, and bypass the bands. Thread-safe.
 */
final class NetemRedirects {
    private static final String BANDS_DEVICE = "schism0";
    private static final int PERMYRIAD = 10_000;

    private final Machines machines;
    private final AtomicInteger nextId = new AtomicInteger();
    private final Map<Node, NetemBands> bands = new ConcurrentHashMap<>();
    private final Map<Node, Optional<String>> unsupportedReasons = new ConcurrentHashMap<>();

    /**
     * The peer addresses that have a band in the {@code prio} qdisc of {@link NetemBands}, in band order. Grows as
     * nodes join.
     */
    private final CopyOnWriteArrayList<String> bandAddresses = new CopyOnWriteArrayList<>();

    NetemRedirects(Machines machines) {
        this.machines = machines;
    }

    /** Returns why netem is unsupported on some host, or empty if all hosts support it. Each host is probed once. */
    Optional<String> unsupportedReason() {
        return machines.nodes().stream()
                .flatMap(node -> unsupportedReasons.computeIfAbsent(node, this::probe).stream())
                .findFirst();
    }

    private Optional<String> probe(Node node) {
        Netem minimalDelay = Netem.delay(new LinkImpairment.Delay(Duration.ofMillis(1), Duration.ZERO, 0));
        try (Redirect selfRedirect = new Redirect(node, minimalDelay, List.of(machines.address(node)))) {
            selfRedirect.apply();
            return Optional.empty();
        } catch (FaultException e) {
            return Optional.of("the host of " + node + " needs tc, and Linux 5.16 or newer with netem and ifb ("
                    + Machines.reason(e) + ")");
        }
    }

    /**
     * Impairs the links until the returned handle is closed.
     *
     * @throws FaultException if the setup fails; any partial changes are rolled back
     */
    ActiveLinkImpairment impose(Netem netem, Collection<Link> links) {
        if (links.stream()
                .anyMatch(link -> link.from().equals(Node.CLIENTS) || link.to().equals(Node.CLIENTS))) {
            throw new FaultException("over SSH, client links support only packet loss; omit the links parameter");
        }
        Map<Node, Redirect> redirects = new TreeMap<>();
        links.stream()
                .collect(Collectors.groupingBy(Link::from))
                .forEach((sender, senderLinks) -> redirects.put(
                        sender,
                        new Redirect(
                                sender,
                                netem,
                                senderLinks.stream()
                                        .map(link -> machines.address(link.to()))
                                        .toList())));
        Function<Node, Redirect> redirectOf = node -> Objects.requireNonNull(redirects.get(node));
        return machines.impose(
                redirects.keySet(),
                node -> redirectOf.apply(node).apply(),
                node -> redirectOf.apply(node).packets(),
                node -> redirectOf.apply(node).close());
    }

    private int band(String address) {
        bandAddresses.addIfAbsent(address);
        return bandAddresses.indexOf(address) + 2;
    }

    /** The part of an impairment that is applied on one sending host: its redirect rules and its netem qdiscs. */
    private final class Redirect implements AutoCloseable {
        private final String name = "schism" + nextId.incrementAndGet();
        private final Node sender;
        private final Netem netem;
        private final List<String> receivers;
        private volatile @Nullable ActiveLinkImpairment bandImpairment;

        Redirect(Node sender, Netem netem, List<String> receivers) {
            this.sender = sender;
            this.netem = netem;
            this.receivers = receivers;
        }

        void apply() {
            if (netem.fraction().isPresent()) {
                run("device " + name + " && tc qdisc add dev " + name + " root handle 1: " + netem.arguments());
                addRules(name + " 0 'numgen random mod " + PERMYRIAD + " < "
                        + Math.round(netem.fraction().getAsDouble() * PERMYRIAD) + "'");
            } else {
                run("device " + BANDS_DEVICE);
                bandImpairment = bands.computeIfAbsent(
                                sender, node -> new NetemBands(this::run, BANDS_DEVICE, NetemRedirects.this::band))
                        .impose(netem, receivers);
                addRules(BANDS_DEVICE + " 1");
            }
        }

        private void addRules(String destination) {
            receivers.forEach(address -> run("redirect " + chain(address) + " " + address + " " + destination));
        }

        private String chain(String address) {
            return name + "_" + receivers.indexOf(address);
        }

        long packets() {
            ActiveLinkImpairment handle = bandImpairment;
            return handle != null
                    ? handle.affected()
                    : netem.affectedPackets()
                            .applyAsLong(
                                    Netem.Counters.of("1", Netem.Counters.parse(run("tc -s qdisc show dev " + name))));
        }

        /** Deletes the rules before the device, because packets redirected to a missing device are lost. */
        @Override
        public void close() {
            receivers.forEach(address -> run("end_redirect " + chain(address)));
            Optional.ofNullable(bandImpairment).ifPresent(ActiveLinkImpairment::close);
            run("! ip link show " + name + " || ip link delete " + name);
        }

        private String run(String command) {
            return machines.run(sender, command);
        }
    }
}
