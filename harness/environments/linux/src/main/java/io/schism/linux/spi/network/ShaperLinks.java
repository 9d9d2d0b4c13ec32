package io.schism.linux.spi.network;

import io.schism.linux.spi.network.Machines.LinkEnd;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.Node;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Impairs links with a {@link io.schism.linux.internal.shaper.Shaper} process in each sidecar, to which firewall rules
 * send the affected packets. The shaper starts on first use. If it dies, packets pass unimpaired. Thread-safe.
 */
final class ShaperLinks {
    /** Dummy links to an unused address (RFC 5737), used to test whether NFQUEUE rules can be created. */
    private static final List<LinkEnd> PROBE_LINKS =
            List.of(new LinkEnd(false, Node.CLIENTS, "192.0.2.1"), new LinkEnd(true, Node.CLIENTS, "192.0.2.1"));

    private final Machines sidecars;
    private final String program;
    private final AtomicInteger nextId = new AtomicInteger();
    private @Nullable Support support;

    /**
     * Manages the shapers of a run.
     *
     * @param program the command that runs a shaper in a sidecar, without arguments
     */
    ShaperLinks(Machines sidecars, String program) {
        this.sidecars = sidecars;
        this.program = program;
    }

    /**
     * The result of probing one sidecar for NFQUEUE support.
     *
     * @param rules the backend that works
     * @param unsupportedReason why no backend works, or an empty string
     */
    private record Support(QueueRules rules, String unsupportedReason) {}

    /**
     * Returns why the shaper is unsupported in the sidecars, or empty if it is supported. Probes once and caches the
     * result.
     */
    Optional<String> unsupportedReason() {
        return Optional.of(support().unsupportedReason).filter(reason -> !reason.isEmpty());
    }

    private synchronized Support support() {
        Support cached = support;
        if (cached == null) {
            cached = probe();
            support = cached;
        }
        return cached;
    }

    private Support probe() {
        Node node = sidecars.nodes().get(0);
        StringBuilder reasons = new StringBuilder();
        try {
            start(node);
            for (QueueRules rules : QueueRules.values()) {
                try {
                    sidecars.run(node, rules.add("probe", PROBE_LINKS));
                    sidecars.run(node, rules.remove("probe"));
                    return new Support(rules, "");
                } catch (FaultException e) {
                    reasons.append(reasons.isEmpty() ? "" : "; ").append(Machines.reason(e));
                }
            }
        } catch (FaultException e) {
            reasons.append(Machines.reason(e));
        }
        return new Support(QueueRules.IPTABLES, reasons.toString());
    }

    /** Starts the shaper in a node's sidecar ahead of time. */
    void prepare(Node node) {
        if (unsupportedReason().isEmpty()) {
            start(node);
        }
    }

    /**
     * Starts a node's shaper unless it is already running. The shaper exits with the sidecar's shell, which holds its
     * stdin open.
     */
    private void start(Node node) {
        sidecars.run(
                node,
                "if ! kill -0 \"${SHAPER_PID:-none}\" 2>/dev/null; then\ncoproc SHAPER { exec " + program + " "
                        + QueueRules.QUEUE + " " + QueueRules.MARK + " 2>/tmp/shaper.log; }\n"
                        + "read -r -t 15 -u \"${SHAPER[0]}\" response || { cat /tmp/shaper.log; false; }\n"
                        + "[ \"$response\" = ok ] || { echo \"$response\"; kill \"$SHAPER_PID\" 2>/dev/null; false; }\nfi");
    }

    /** Sends a command to a node's shaper and returns the part of the response after {@code ok}. */
    private String send(Node node, String command) {
        return sidecars.run(
                node,
                "echo '" + command + "' >&\"${SHAPER[1]}\" && read -r -t 10 -u \"${SHAPER[0]}\" response"
                        + " && echo \"${response#ok}\" && [ \"${response%% *}\" = ok ]");
    }

    /**
     * Impairs the links until the returned handle is closed.
     *
     * @param impairment the impairment in the shaper's syntax, such as {@code duplicate 0.1}
     * @throws FaultException if the setup fails; any partial changes are rolled back
     */
    ActiveLinkImpairment impose(String impairment, Collection<Link> links) {
        int id = nextId.incrementAndGet();
        Map<Node, List<LinkEnd>> ends = sidecars.ends(links);
        String chain = "q" + id;
        return sidecars.impose(
                ends.keySet(),
                node -> {
                    start(node);
                    List<LinkEnd> nodeEnds = ends.getOrDefault(node, List.of());
                    send(node, command(id, impairment, nodeEnds));
                    sidecars.run(node, support().rules.add(chain, nodeEnds));
                },
                node -> Long.parseLong(send(node, "count " + id).strip()),
                node -> heal(node, id, chain));
    }

    /**
     * Heals an impairment on one node. Removes the firewall rules before notifying the shaper, because that heals the
     * link even if the shaper has died.
     */
    private void heal(Node node, int id, String chain) {
        sidecars.run(node, support().rules.remove(chain));
        sidecars.run(
                node,
                "if [ -n \"${SHAPER_PID:-}\" ]; then echo 'lift " + id
                        + "' >&\"${SHAPER[1]}\" && read -r -t 10 -u \"${SHAPER[0]}\" response; fi || true");
    }

    /**
     * Returns the shaper command that impairs the links. The ID doubles as the random seed, so that a repeated run
     * selects the same packets.
     */
    static String command(int id, String impairment, List<LinkEnd> ends) {
        return "impose " + id + " " + id + " " + impairment + " :"
                + ends.stream()
                        .map(end -> (end.outgoing() ? " to " : " from ") + end.address())
                        .collect(Collectors.joining());
    }
}
