package io.schism.linux.spi.network;

import io.schism.linux.spi.machine.Machine;
import io.schism.linux.spi.machine.ProgramSession;
import io.schism.linux.spi.network.Machines.LinkEnd;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Manages nftables rules on each machine. Each impairment has its own chains in the {@code schism} table, with the same
 * names on all machines, and healing deletes only those chains. Thread-safe.
 *
 * <p>Rules are sent to a persistent {@code nft -i} session on each machine. A change then takes a few milliseconds,
 * rather than the 25 ms needed to start nft, which adds up when five containers share two CPUs. If the session does not
 * work, nft is started for each change.
 */
final class PacketFilter {
    private static final String TABLE = "schism";
    private static final Pattern PACKETS = Pattern.compile("counter packets (\\d+)");

    private final Function<Node, ? extends Machine> machine;
    private final Machines machines;
    private final Function<LinkEnd, List<String>> matchers;
    private final AtomicInteger nextId = new AtomicInteger();
    private final Map<Node, Optional<NftSession>> sessions = new ConcurrentHashMap<>();

    /**
     * Creates a packet filter for the given machines.
     *
     * @param matchers returns mutually exclusive nftables match expressions for the packets of a link
     */
    PacketFilter(
            Function<Node, ? extends Machine> machine, Machines machines, Function<LinkEnd, List<String>> matchers) {
        this.machine = machine;
        this.machines = machines;
        this.matchers = matchers;
    }

    /** Opens a machine's nft session ahead of time, so that the first rule change is as fast as later ones. */
    void prepare(Node node) {
        var _ = session(node);
    }

    /**
     * Applies a rule to the packets of the links until the returned handle is closed.
     *
     * @param rule the nftables statement for matching packets, such as {@code counter drop}
     * @throws FaultException if the setup fails; any partial changes are rolled back
     */
    ActiveLinkImpairment impose(String rule, Collection<Link> links) {
        String chain = "i" + nextId.incrementAndGet();
        Map<Node, List<LinkEnd>> ends = machines.ends(links);
        return machines.impose(
                ends.keySet(),
                node -> {
                    List<String> statements = new ArrayList<>(chains(chain));
                    for (LinkEnd end : ends.getOrDefault(node, List.of())) {
                        for (String condition : matchers.apply(end)) {
                            statements.add("add rule inet " + TABLE + " " + chain + (end.outgoing() ? "o " : " ")
                                    + condition + " " + rule);
                        }
                    }
                    apply(node, statements);
                },
                node -> packetCount(node, chain),
                node -> {
                    // Add the chains first, so that deleting them succeeds even if they were missing.
                    List<String> statements = new ArrayList<>(chains(chain));
                    statements.add("delete chain inet " + TABLE + " " + chain);
                    statements.add("delete chain inet " + TABLE + " " + chain + "o");
                    apply(node, statements);
                });
    }

    /** Returns statements that create the table and an impairment's input and output chains, if missing. */
    private static List<String> chains(String chain) {
        return List.of("add table inet " + TABLE, baseChain(chain, "input"), baseChain(chain + "o", "output"));
    }

    private static String baseChain(String chain, String hook) {
        return "add chain inet " + TABLE + " " + chain + " { type filter hook " + hook
                + " priority -300; policy accept; }";
    }

    /** Matches all packets from or to the remote address of the link. */
    static List<String> matchAddress(LinkEnd end) {
        return List.of((end.outgoing() ? "ip daddr " : "ip saddr ") + end.address());
    }

    private long packetCount(Node node, String chain) {
        String listing = machines.run(
                node,
                "nft list chain inet " + TABLE + " " + chain + "; nft list chain inet " + TABLE + " " + chain + "o");
        return PACKETS.matcher(listing)
                .results()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .sum();
    }

    /** Applies the statements atomically. */
    private void apply(Node node, List<String> statements) {
        Optional<NftSession> nft = session(node);
        if (nft.isPresent()) {
            nft.get().apply(String.join("; ", statements));
        } else {
            machines.run(node, "nft -f - <<'EOF'\n" + String.join("\n", statements) + "\nEOF");
        }
    }

    private Optional<NftSession> session(Node node) {
        return sessions.computeIfAbsent(node, name -> {
            NftSession nft = new NftSession(machine.apply(name).open("nft", "-i"));
            if (nft.isUsable()) {
                return Optional.of(nft);
            }
            nft.close();
            return Optional.empty();
        });
    }

    /** Closes a node's session. The next change opens another. */
    void forget(Node node) {
        Optional.ofNullable(sessions.remove(node)).flatMap(nft -> nft).ifPresent(NftSession::close);
    }

    /** Closes the sessions. The rules are removed when the machines are cleaned up. */
    void close() {
        sessions.values().forEach(nft -> nft.ifPresent(NftSession::close));
    }

    /** An {@code nft -i} session. It applies each input line atomically and prints only errors. */
    private static final class NftSession {
        private static final String END_MARKER = "schism_end_of_output_";

        private final ProgramSession nft;
        private long sequence;

        NftSession(ProgramSession nft) {
            this.nft = nft;
        }

        /**
         * Returns whether the session's output can be parsed, which depends on the line editor that nft was built with.
         */
        boolean isUsable() {
            try {
                // The first response may start with warnings about the terminal.
                var _ = execute("list ruleset inet");
                return execute("list ruleset inet").isEmpty();
            } catch (FaultException e) {
                return false;
            }
        }

        void apply(String statements) {
            String errors = execute(statements);
            if (!errors.isEmpty()) {
                throw new FaultException("in " + nft.location() + ": nft: " + errors);
            }
        }

        /**
         * Sends the statements and returns any error output. The statements are followed by a command that lists a
         * nonexistent table, whose error marks the end of the response.
         */
        private synchronized String execute(String statements) {
            String end = "list table inet " + END_MARKER + ++sequence;
            nft.send(statements + "\n" + end + "\n");
            List<String> errors = new ArrayList<>();
            nft.readUntil(statements, end::equals, line -> {
                if (!line.chars().allMatch(c -> c == '^' || c == '~' || Character.isWhitespace(c))) {
                    errors.add(line);
                }
            });
            // The last line is the marker's error.
            return String.join("; ", errors.subList(0, Math.max(0, errors.size() - 1)));
        }

        void close() {
            nft.close();
        }
    }
}
