package io.schism.linux.spi.network;

import io.schism.linux.spi.machine.Machine;
import io.schism.linux.spi.machine.MachineShell;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProbeResults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;

/**
 * Probes links by connecting to a closed port. The remote kernel refuses the connection immediately, whatever state the
 * node's process is in, so a timeout means that the link is down. Probes use a separate shell on each machine, so that
 * they do not delay rule changes. Thread-safe.
 */
final class LinkProbes {
    private static final String TIMEOUT_SECONDS = "0.4";

    private final Function<Node, ? extends Machine> machine;
    private final Machines machines;
    private final int port;
    private final ConcurrentMap<Node, MachineShell> shells = new ConcurrentHashMap<>();

    /** Creates a prober that connects to {@code port}, on which nothing may listen. */
    LinkProbes(Function<Node, ? extends Machine> machine, Machines machines, int port) {
        this.machine = machine;
        this.machines = machines;
        this.port = port;
    }

    /** Opens the shell on a node's machine ahead of time. */
    void prepare(Node node) {
        shell(node);
    }

    /** Sends one probe per pair of nodes that the links connect. Returns empty if there are only client links. */
    Optional<ProbeResults> probe(Collection<Link> links) {
        Map<Node, List<Link>> pairs = pairs(links);
        if (pairs.isEmpty()) {
            return Optional.empty();
        }
        ConcurrentMap<String, Optional<Duration>> roundTrips = new ConcurrentHashMap<>();
        machines.forEachInParallel(pairs.keySet(), node -> {
            List<Link> outgoing = pairs.getOrDefault(node, List.of());
            String[] lines = shell(node).run(script(outgoing)).split("\n");
            for (String line : lines) {
                String[] fields = line.split(" ");
                roundTrips.put(
                        ProbeResults.pair(outgoing.get(Integer.parseInt(fields[0]))),
                        fields.length < 2
                                ? Optional.empty()
                                : Optional.of(Duration.ofNanos(Long.parseLong(fields[1]) * 1_000)));
            }
        });
        return Optional.of(new ProbeResults(roundTrips));
    }

    private static Map<Node, List<Link>> pairs(Collection<Link> links) {
        Map<String, Link> pairs = new TreeMap<>();
        for (Link link : links) {
            if (!link.from().equals(Node.CLIENTS) && !link.to().equals(Node.CLIENTS)) {
                pairs.putIfAbsent(ProbeResults.pair(link), link);
            }
        }
        Map<Node, List<Link>> bySender = new TreeMap<>();
        pairs.values()
                .forEach(link -> bySender.computeIfAbsent(link.from(), node -> new ArrayList<>())
                        .add(link));
        return bySender;
    }

    /**
     * Returns a script that prints one line per link: its index and, if the probe got a response, the round-trip time
     * in microseconds.
     */
    private String script(List<Link> links) {
        StringBuilder script = new StringBuilder();
        for (int i = 0; i < links.size(); i++) {
            script.append("timeout ")
                    .append(TIMEOUT_SECONDS)
                    .append(" bash -c 'a=${EPOCHREALTIME/./}; error=$( { exec 3<>/dev/tcp/")
                    .append(machines.address(links.get(i).to()))
                    .append('/')
                    .append(port)
                    .append("; } 2>&1 ); b=${EPOCHREALTIME/./}; case $error in *refused*|\"\") echo ")
                    .append(i)
                    .append(" $((b-a));; *) exit 1; esac' || echo ")
                    .append(i)
                    .append(" &\n");
        }
        return script.append("wait").toString();
    }

    private MachineShell shell(Node node) {
        return shells.computeIfAbsent(
                node, name -> new MachineShell(machine.apply(name).open(MachineShell.program())));
    }

    /** Ends a node's shell. The next probe opens another. */
    void forget(Node node) {
        Optional.ofNullable(shells.remove(node)).ifPresent(MachineShell::close);
    }

    /** Ends the shells. */
    void close() {
        shells.values().forEach(MachineShell::close);
    }
}
