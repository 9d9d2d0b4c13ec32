package io.schism.harness.environment.network;

import io.schism.harness.environment.machine.Machine;
import io.schism.harness.environment.machine.ProgramSession;
import io.schism.harness.environment.network.Machines.End;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.NetworkControl.Imposed;
import io.schism.nemesis.target.Node;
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
 * Rules of the packet filter on each machine. Each impairment has chains of its own, with the same names on all machines, in a
 * table of ours: healing deletes these chains and nothing else. Safe for several threads.
 *
 * <p>The rules go to an {@code nft -i} that stays open on each machine: a change takes a few milliseconds instead of the 25 of starting nft, and
 * on two processors five containers would take their 25 one after the other. Where that session does not work, nft is started for each change.
 */
final class PacketFilter {
    private static final String TABLE = "schism";
    private static final Pattern PACKETS = Pattern.compile("counter packets (\\d+)");

    private final Function<Node, ? extends Machine> machine;
    private final Machines machines;
    private final Function<End, List<String>> packets;
    private final AtomicInteger numbers = new AtomicInteger();
    private final Map<Node, Optional<NftSession>> sessions = new ConcurrentHashMap<>();

    /**
     * Rules on these machines.
     *
     * @param packets tells the packets from, or to, an end: conditions of which a packet fulfils one at most
     */
    PacketFilter(Function<Node, ? extends Machine> machine, Machines machines, Function<End, List<String>> packets) {
        this.machine = machine;
        this.machines = machines;
        this.packets = packets;
    }

    /** Opens the session of a machine, so that its first change takes no longer than the others. */
    void prepare(Node node) {
        var unused = session(node);
    }

    /**
     * Applies a rule to the packets of these links until the answer is closed.
     *
     * @param rule what happens to a packet: {@code counter drop}
     * @throws FaultException when it could not be done; no rule is left then
     */
    Imposed impose(String rule, Collection<Link> links) {
        String chain = "i" + numbers.incrementAndGet();
        Map<Node, List<End>> ends = machines.ends(links);
        return machines.impose(
                ends.keySet(),
                node -> {
                    List<String> statements = new ArrayList<>(chains(chain));
                    for (End end : ends.getOrDefault(node, List.of())) {
                        for (String condition : packets.apply(end)) {
                            statements.add("add rule inet " + TABLE + " " + chain + (end.outgoing() ? "o " : " ")
                                    + condition + " " + rule);
                        }
                    }
                    change(node, statements);
                },
                node -> packets(node, chain),
                node -> {
                    // First added, so that deleting them cannot fail where they are missing.
                    List<String> statements = new ArrayList<>(chains(chain));
                    statements.add("delete chain inet " + TABLE + " " + chain);
                    statements.add("delete chain inet " + TABLE + " " + chain + "o");
                    change(node, statements);
                });
    }

    /** Makes the table and the two chains of an impairment where they are missing. */
    private static List<String> chains(String chain) {
        return List.of("add table inet " + TABLE, base(chain, "input"), base(chain + "o", "output"));
    }

    private static String base(String chain, String hook) {
        return "add chain inet " + TABLE + " " + chain + " { type filter hook " + hook
                + " priority -300; policy accept; }";
    }

    /** All packets from, or to, the address of this end. */
    static List<String> ofAddress(End end) {
        return List.of((end.outgoing() ? "ip daddr " : "ip saddr ") + end.address());
    }

    private long packets(Node node, String chain) {
        String listing = machines.run(
                node,
                "nft list chain inet " + TABLE + " " + chain + "; nft list chain inet " + TABLE + " " + chain + "o");
        return PACKETS.matcher(listing)
                .results()
                .mapToLong(counted -> Long.parseLong(counted.group(1)))
                .sum();
    }

    /** Makes all of these changes or none. */
    private void change(Node node, List<String> statements) {
        Optional<NftSession> nft = session(node);
        if (nft.isPresent()) {
            nft.get().change(String.join("; ", statements));
        } else {
            machines.run(node, "nft -f - <<'EOF'\n" + String.join("\n", statements) + "\nEOF");
        }
    }

    private Optional<NftSession> session(Node node) {
        return sessions.computeIfAbsent(node, name -> {
            NftSession nft = new NftSession(machine.apply(name).open("nft", "-i"));
            if (nft.understood()) {
                return Optional.of(nft);
            }
            nft.close();
            return Optional.empty();
        });
    }

    /** Ends the sessions. The rules go with the machines. */
    void close() {
        sessions.values().forEach(nft -> nft.ifPresent(NftSession::close));
    }

    /** An {@code nft -i}: it reads a line, makes all changes in it together, and prints nothing unless it failed. */
    private static final class NftSession {
        private static final String MARK = "schism_end_of_answer_";

        private final ProgramSession nft;
        private long number;

        NftSession(ProgramSession nft) {
            this.nft = nft;
        }

        /** Whether we can read its answers: they depend on the line editor it was built with. */
        boolean understood() {
            try {
                var unused =
                        answer("list ruleset inet"); // the first answer may begin with complaints about the terminal
                return answer("list ruleset inet").isEmpty();
            } catch (FaultException other) {
                return false;
            }
        }

        void change(String statements) {
            String complaint = answer(statements);
            if (!complaint.isEmpty()) {
                throw new FaultException("in " + nft.where() + ": nft: " + complaint);
            }
        }

        /** Sends the statements and then asks for a table that does not exist: the complaint about that table ends the answer. */
        private synchronized String answer(String statements) {
            String end = "list table inet " + MARK + ++number;
            nft.send(statements + "\n" + end + "\n");
            StringBuilder complaint = new StringBuilder();
            String previous = "";
            while (true) {
                String line = nft.readLine(statements);
                if (line.equals(end)) {
                    return complaint.toString(); // without the previous line, which is about the missing table
                }
                if (!line.chars().allMatch(c -> c == '^' || c == '~' || Character.isWhitespace(c))) {
                    complaint
                            .append(complaint.isEmpty() || previous.isEmpty() ? "" : "; ")
                            .append(previous);
                    previous = line;
                }
            }
        }

        void close() {
            nft.close();
        }
    }
}
