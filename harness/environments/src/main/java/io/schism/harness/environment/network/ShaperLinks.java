package io.schism.harness.environment.network;

import io.schism.harness.environment.network.Machines.End;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.NetworkControl.Imposed;
import io.schism.nemesis.target.Node;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Impairs links with a {@link io.schism.harness.shaper.Shaper} process in each sidecar, to which firewall rules send
 * the affected packets. The shaper starts on first use. If it dies, packets pass unimpaired. Thread-safe.
 */
final class ShaperLinks {
    /** Links to an unused address (RFC 5737), for probing whether rules can be created. */
    private static final List<End> NOBODY =
            List.of(new End(false, Node.CLIENTS, "192.0.2.1"), new End(true, Node.CLIENTS, "192.0.2.1"));

    private final Machines pods;
    private final String program;
    private final AtomicInteger numbers = new AtomicInteger();
    private @Nullable Support support;

    /**
     * Manages the shapers of a run.
     *
     * @param program the command that runs a shaper in a sidecar, without arguments
     */
    ShaperLinks(Machines pods, String program) {
        this.pods = pods;
        this.program = program;
    }

    /**
     * The result of probing one sidecar for NFQUEUE support.
     *
     * @param rules the backend that works
     * @param refusal why no backend works, or an empty string
     */
    private record Support(QueueRules rules, String refusal) {}

    /**
     * Returns why the shaper is unsupported in the sidecars, or empty if it is supported. Probes once and caches the
     * result.
     */
    Optional<String> refusal() {
        return Optional.of(support().refusal).filter(reason -> !reason.isEmpty());
    }

    private synchronized Support support() {
        Support known = support;
        if (known == null) {
            known = probe();
            support = known;
        }
        return known;
    }

    private Support probe() {
        Node node = pods.nodes().get(0);
        StringBuilder reasons = new StringBuilder();
        try {
            start(node);
            for (QueueRules rules : QueueRules.values()) {
                try {
                    pods.run(node, rules.add("probe", NOBODY));
                    pods.run(node, rules.remove("probe"));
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
        if (refusal().isEmpty()) {
            start(node);
        }
    }

    /** Starts the shaper unless it is already running. It exits with the shell, which holds its stdin. */
    private void start(Node node) {
        pods.run(
                node,
                "if ! kill -0 \"${SHAPER_PID:-none}\" 2>/dev/null; then\ncoproc SHAPER { exec " + program + " "
                        + QueueRules.QUEUE + " " + QueueRules.MARK + " 2>/tmp/shaper.log; }\n"
                        + "read -r -t 15 -u \"${SHAPER[0]}\" response || { cat /tmp/shaper.log; false; }\n"
                        + "[ \"$response\" = ok ] || { echo \"$response\"; kill \"$SHAPER_PID\" 2>/dev/null; false; }\nfi");
    }

    /** Sends a command to a node's shaper and returns the part of the response after {@code ok}. */
    private String tell(Node node, String order) {
        return pods.run(
                node,
                "echo '" + order + "' >&\"${SHAPER[1]}\" && read -r -t 10 -u \"${SHAPER[0]}\" response"
                        + " && echo \"${response#ok}\" && [ \"${response%% *}\" = ok ]");
    }

    /**
     * Impairs the links until the returned handle is closed.
     *
     * @param impairment the impairment in the shaper's syntax, such as {@code duplicate 0.1}
     * @throws FaultException if the setup fails; any partial changes are rolled back
     */
    Imposed impose(String impairment, Collection<Link> links) {
        int number = numbers.incrementAndGet();
        Map<Node, List<End>> ends = pods.ends(links);
        String chain = "q" + number;
        return pods.impose(
                ends.keySet(),
                node -> {
                    start(node);
                    List<End> there = ends.getOrDefault(node, List.of());
                    tell(node, order(number, impairment, there));
                    pods.run(node, support().rules.add(chain, there));
                },
                node -> Long.parseLong(tell(node, "count " + number).strip()),
                node -> lift(node, number, chain));
    }

    /** Removes the rules first, because that heals the link even if the shaper has died. */
    private void lift(Node node, int number, String chain) {
        pods.run(node, support().rules.remove(chain));
        pods.run(
                node,
                "if [ -n \"${SHAPER_PID:-}\" ]; then echo 'lift " + number
                        + "' >&\"${SHAPER[1]}\" && read -r -t 10 -u \"${SHAPER[0]}\" response; fi || true");
    }

    /**
     * Returns the shaper command that impairs the links. The ID doubles as the random seed, so that a repeated run
     * selects the same packets.
     */
    static String order(int number, String impairment, List<End> ends) {
        return "impose " + number + " " + number + " " + impairment + " :"
                + ends.stream()
                        .map(end -> (end.outgoing() ? " to " : " from ") + end.address())
                        .collect(Collectors.joining());
    }
}
