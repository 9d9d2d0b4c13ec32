package io.schism.linux.spi.network;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.Node;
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
    private static final String PROBE_DEVICE = "schismprobe";
    private static final String UNUSED_ADDRESS = "192.0.2.1"; // RFC 5737

    private final Machines sidecars;
    private final ConcurrentMap<Node, NetemBands> bands = new ConcurrentHashMap<>();
    private final ConcurrentMap<Node, NetemLanes> lanes = new ConcurrentHashMap<>();
    private @Nullable String unsupportedReason; // null until probed, empty if supported

    NetemLinks(Machines sidecars) {
        this.sidecars = sidecars;
    }

    /** Creates links that must not use netem, for the given reason. */
    NetemLinks(Machines sidecars, String unsupportedReason) {
        this.sidecars = sidecars;
        this.unsupportedReason = unsupportedReason;
    }

    /**
     * Returns why netem is unsupported in the sidecars, or empty if it is supported. Probes once and caches the result.
     */
    synchronized Optional<String> unsupportedReason() {
        String cached = unsupportedReason;
        if (cached == null) {
            cached = probe();
            unsupportedReason = cached;
        }
        return cached.isEmpty() ? Optional.empty() : Optional.of(cached);
    }

    private String probe() {
        int nodes = sidecars.nodes().size();
        if (nodes > NetemBands.MAX_NODES) {
            return "netem faults support at most " + NetemBands.MAX_NODES + " nodes, but the run has " + nodes;
        }
        try {
            sidecars.run(sidecars.nodes().get(0), probeCommand());
            return "";
        } catch (FaultException e) {
            return Machines.reason(e);
        }
    }

    /** Returns a command that tries every required qdisc and filter type on a temporary device. */
    static String probeCommand() {
        String deviceArgument = "dev " + PROBE_DEVICE + " ";
        Netem delay = Netem.delay(new LinkImpairment.Delay(Duration.ofMillis(1), Duration.ZERO, 0));
        return "ip link del " + PROBE_DEVICE + " 2>/dev/null; ip link add " + PROBE_DEVICE + " type ifb && { "
                + Netem.batch(List.of(
                        "qdisc add " + deviceArgument + "root handle 1: prio bands 16",
                        "qdisc add " + deviceArgument + "parent 1:2 handle 2: " + delay.arguments(),
                        "filter add " + deviceArgument + "parent 1: protocol ip prio 2 u32 match ip dst "
                                + UNUSED_ADDRESS + "/32 flowid 1:2",
                        "qdisc add " + deviceArgument + "clsact",
                        "filter add " + deviceArgument + "egress protocol ip prio 1 bpf bytecode '"
                                + Netem.bytecode(UNUSED_ADDRESS, 0.5) + "' action mirred egress redirect dev "
                                + PROBE_DEVICE))
                + "\nSTATUS=$?; ip link del " + PROBE_DEVICE + " && [ $STATUS = 0 ]; }";
    }

    /**
     * Impairs the links until the returned handle is closed.
     *
     * @throws FaultException if the setup fails; any partial changes are rolled back
     */
    ActiveLinkImpairment impose(Netem netem, Collection<Link> links) {
        Map<Node, List<String>> receivers = new TreeMap<>();
        for (Link link : links) {
            receivers.computeIfAbsent(link.from(), node -> new ArrayList<>()).add(sidecars.address(link.to()));
        }
        ConcurrentMap<Node, ActiveLinkImpairment> handles = new ConcurrentHashMap<>();
        return sidecars.impose(
                receivers.keySet(),
                node -> handles.put(node, impose(netem, node, receivers.getOrDefault(node, List.of()))),
                node -> Optional.ofNullable(handles.get(node))
                        .map(ActiveLinkImpairment::affected)
                        .orElse(0L),
                node -> Optional.ofNullable(handles.get(node)).ifPresent(ActiveLinkImpairment::close));
    }

    private ActiveLinkImpairment impose(Netem netem, Node sender, List<String> receivers) {
        if (netem.fraction().isPresent()) {
            return lanes.computeIfAbsent(sender, from -> new NetemLanes(command -> sidecars.run(from, command)))
                    .impose(netem, receivers);
        }
        return bands.computeIfAbsent(
                        sender,
                        from -> new NetemBands(command -> sidecars.run(from, command), Netem.DEVICE, this::band))
                .impose(netem, receivers);
    }

    /** Returns the band of a peer. Numbering starts at 2, because band 1 carries unimpaired traffic. */
    private int band(String address) {
        List<String> addresses =
                sidecars.nodes().stream().map(sidecars::address).toList();
        return addresses.indexOf(address) + 2;
    }
}
