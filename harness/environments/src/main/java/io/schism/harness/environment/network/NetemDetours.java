package io.schism.harness.environment.network;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.LinkImpairment;
import io.schism.nemesis.target.NetworkControl.Imposed;
import io.schism.nemesis.target.Node;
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
final class NetemDetours {
    private static final String BANDS = "schism0";
    private static final int PERMYRIAD = 10_000;

    private final Machines machines;
    private final AtomicInteger numbers = new AtomicInteger();
    private final Map<Node, NetemBands> bands = new ConcurrentHashMap<>();
    private final Map<Node, Optional<String>> refusals = new ConcurrentHashMap<>();

    /** The addresses that have a band, in band order. Grows as nodes join. */
    private final CopyOnWriteArrayList<String> banded = new CopyOnWriteArrayList<>();

    NetemDetours(Machines machines) {
        this.machines = machines;
    }

    /** Returns why netem is unsupported on some host, or empty if all hosts support it. Each host is probed once. */
    Optional<String> refusal() {
        return machines.nodes().stream()
                .flatMap(node -> refusals.computeIfAbsent(node, this::tried).stream())
                .findFirst();
    }

    private Optional<String> tried(Node node) {
        Netem nothing = Netem.delay(new LinkImpairment.Delay(Duration.ofMillis(1), Duration.ZERO, 0));
        try (Detour toItself = new Detour(node, nothing, List.of(machines.address(node)))) {
            toItself.begin();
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
    Imposed impose(Netem netem, Collection<Link> links) {
        if (links.stream()
                .anyMatch(link -> link.from().equals(Node.CLIENTS) || link.to().equals(Node.CLIENTS))) {
            throw new FaultException("over SSH, client links support only packet loss; omit the links parameter");
        }
        Map<Node, Detour> detours = new TreeMap<>();
        links.stream()
                .collect(Collectors.groupingBy(Link::from))
                .forEach((sender, own) -> detours.put(
                        sender,
                        new Detour(
                                sender,
                                netem,
                                own.stream()
                                        .map(link -> machines.address(link.to()))
                                        .toList())));
        Function<Node, Detour> on = node -> Objects.requireNonNull(detours.get(node));
        return machines.impose(
                detours.keySet(),
                node -> on.apply(node).begin(),
                node -> on.apply(node).packets(),
                node -> on.apply(node).close());
    }

    private int band(String address) {
        banded.addIfAbsent(address);
        return banded.indexOf(address) + 2;
    }

    /** One impairment on the sender's host. */
    private final class Detour implements AutoCloseable {
        private final String name = "schism" + numbers.incrementAndGet();
        private final Node sender;
        private final Netem netem;
        private final List<String> receivers;
        private volatile @Nullable Imposed inBands;

        Detour(Node sender, Netem netem, List<String> receivers) {
            this.sender = sender;
            this.netem = netem;
            this.receivers = receivers;
        }

        void begin() {
            if (netem.share().isPresent()) {
                run("device " + name + " && tc qdisc add dev " + name + " root handle 1: " + netem.arguments());
                send(name + " 0 'numgen random mod " + PERMYRIAD + " < "
                        + Math.round(netem.share().getAsDouble() * PERMYRIAD) + "'");
            } else {
                run("device " + BANDS);
                inBands = bands.computeIfAbsent(
                                sender, node -> new NetemBands(this::run, BANDS, NetemDetours.this::band))
                        .impose(netem, receivers);
                send(BANDS + " 1");
            }
        }

        private void send(String where) {
            receivers.forEach(address -> run("redirect " + chain(address) + " " + address + " " + where));
        }

        private String chain(String address) {
            return name + "_" + receivers.indexOf(address);
        }

        long packets() {
            Imposed imposed = inBands;
            return imposed != null
                    ? imposed.affected()
                    : netem.hits()
                            .applyAsLong(
                                    Netem.Counters.of("1", Netem.Counters.parse(run("tc -s qdisc show dev " + name))));
        }

        /** Deletes the rules before the device, because packets redirected to a missing device are lost. */
        @Override
        public void close() {
            receivers.forEach(address -> run("end_redirect " + chain(address)));
            Optional.ofNullable(inBands).ifPresent(Imposed::close);
            run("! ip link show " + name + " || ip link delete " + name);
        }

        private String run(String command) {
            return machines.run(sender, command);
        }
    }
}
