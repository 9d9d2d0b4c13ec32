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
 * Impairs links by netem on machines whose network card others use, too. The card's queue is never touched: a rule sends the packets of the run
 * through a device of ours (ifb), by the functions of {@code machine.sh}. One device has the {@link NetemBands}. Duplicated and damaged packets get
 * devices of their own, as in {@link NetemLanes}, and miss the bands. Safe for several threads.
 */
final class NetemDetours {
    private static final String BANDS = "schism0";
    private static final int PERMYRIAD = 10_000;

    private final Machines machines;
    private final AtomicInteger numbers = new AtomicInteger();
    private final Map<Node, NetemBands> bands = new ConcurrentHashMap<>();
    private final Map<Node, Optional<String>> refusals = new ConcurrentHashMap<>();

    /** The addresses that have a band, in order; nodes may join. */
    private final CopyOnWriteArrayList<String> banded = new CopyOnWriteArrayList<>();

    NetemDetours(Machines machines) {
        this.machines = machines;
    }

    /** Why some machine cannot do it, or empty; found out once, by trying. */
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
            return Optional.of("the machine of " + node + " needs tc, and Linux 5.16 or newer with netem and ifb ("
                    + Machines.reason(e) + ")");
        }
    }

    /**
     * Impairs these links until the answer is closed.
     *
     * @throws FaultException when it could not be done; no link is impaired then
     */
    Imposed impose(Netem netem, Collection<Link> links) {
        if (links.stream()
                .anyMatch(link -> link.from().equals(Node.CLIENTS) || link.to().equals(Node.CLIENTS))) {
            throw new FaultException("over SSH the packets of clients can only be lost; leave the parameter links out");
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

    /** One impairment on the machine of a sender. */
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
            receivers.forEach(address -> run("detour " + chain(address) + " " + address + " " + where));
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

        /** The rules go first: packets that they send to a missing device are lost. */
        @Override
        public void close() {
            receivers.forEach(address -> run("end_detour " + chain(address)));
            Optional.ofNullable(inBands).ifPresent(Imposed::close);
            run("! ip link show " + name + " || ip link delete " + name);
        }

        private String run(String command) {
            return machines.run(sender, command);
        }
    }
}
