package io.schism.harness.environment.network;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.LinkImpairment;
import io.schism.nemesis.target.NetworkControl.Imposed;
import io.schism.nemesis.target.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * Impairs links between nodes with netem. Since netem acts on outgoing packets, each direction of a link is impaired
 * separately, in the sender's sidecar. Thread-safe.
 */
final class NetemLinks {
    private static final String PROBE = "schismprobe";
    private static final String NOBODY = "192.0.2.1"; // RFC 5737

    private final Machines pods;
    private final ConcurrentMap<Node, NetemBands> bands = new ConcurrentHashMap<>();
    private final ConcurrentMap<Node, NetemLanes> lanes = new ConcurrentHashMap<>();
    private @Nullable String refusal; // null until probed, empty if supported

    NetemLinks(Machines pods) {
        this.pods = pods;
    }

    /**
     * Returns why netem is unsupported in the sidecars, or empty if it is supported. Probes once and caches the result.
     */
    synchronized Optional<String> refusal() {
        String known = refusal;
        if (known == null) {
            known = probe();
            refusal = known;
        }
        return known.isEmpty() ? Optional.empty() : Optional.of(known);
    }

    private String probe() {
        int nodes = pods.nodes().size();
        if (nodes > NetemBands.MOST) {
            return "netem faults support at most " + NetemBands.MOST + " nodes, but the run has " + nodes;
        }
        try {
            pods.run(pods.nodes().get(0), probeCommand());
            return "";
        } catch (FaultException e) {
            return Machines.reason(e);
        }
    }

    /** Returns a command that tries every required qdisc and filter type on a temporary device. */
    static String probeCommand() {
        String on = "dev " + PROBE + " ";
        Netem delay = Netem.delay(new LinkImpairment.Delay(Duration.ofMillis(1), Duration.ZERO, 0));
        return "ip link del " + PROBE + " 2>/dev/null; ip link add " + PROBE + " type ifb && { "
                + Netem.batch(List.of(
                        "qdisc add " + on + "root handle 1: prio bands 16",
                        "qdisc add " + on + "parent 1:2 handle 2: " + delay.arguments(),
                        "filter add " + on + "parent 1: protocol ip prio 2 u32 match ip dst " + NOBODY
                                + "/32 flowid 1:2",
                        "qdisc add " + on + "clsact",
                        "filter add " + on + "egress protocol ip prio 1 bpf bytecode '" + Netem.bytecode(NOBODY, 0.5)
                                + "' action mirred egress redirect dev " + PROBE))
                + "\nSTATUS=$?; ip link del " + PROBE + " && [ $STATUS = 0 ]; }";
    }

    /**
     * Impairs the links until the returned handle is closed.
     *
     * @throws FaultException if the setup fails; any partial changes are rolled back
     */
    Imposed impose(Netem netem, Collection<Link> links) {
        Map<Node, List<String>> receivers = new TreeMap<>();
        for (Link link : links) {
            receivers.computeIfAbsent(link.from(), node -> new ArrayList<>()).add(pods.address(link.to()));
        }
        ConcurrentMap<Node, Imposed> imposed = new ConcurrentHashMap<>();
        return pods.impose(
                receivers.keySet(),
                node -> imposed.put(node, impose(netem, node, receivers.getOrDefault(node, List.of()))),
                node -> Optional.ofNullable(imposed.get(node))
                        .map(Imposed::affected)
                        .orElse(0L),
                node -> Optional.ofNullable(imposed.get(node)).ifPresent(Imposed::close));
    }

    private Imposed impose(Netem netem, Node sender, List<String> receivers) {
        if (netem.share().isPresent()) {
            return lanes.computeIfAbsent(sender, from -> new NetemLanes(command -> pods.run(from, command)))
                    .impose(netem, receivers);
        }
        return bands.computeIfAbsent(
                        sender, from -> new NetemBands(command -> pods.run(from, command), Netem.DEVICE, this::band))
                .impose(netem, receivers);
    }

    /** Returns the band of a peer. Numbering starts at 2, because band 1 carries unimpaired traffic. */
    private int band(String address) {
        List<String> addresses = pods.nodes().stream().map(pods::address).toList();
        return addresses.indexOf(address) + 2;
    }
}
