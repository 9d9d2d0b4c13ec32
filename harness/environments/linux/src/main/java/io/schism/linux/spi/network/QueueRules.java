package io.schism.linux.spi.network;

import io.schism.linux.spi.network.Machines.LinkEnd;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Builds the commands that send the packets of selected links to the shaper's NFQUEUE. The kernel configuration
 * determines which backend works.
 *
 * <p>Each impairment has its own chains, so removing one does not affect the others. Packets bypass the queue if no
 * shaper is listening. The shaper marks the packets it has processed, and marked packets are not queued again.
 */
enum QueueRules {
    /** Uses nftables. Requires {@code CONFIG_NFT_QUEUE}. */
    NFT {
        @Override
        String add(String chain, List<LinkEnd> ends) {
            return nft("add table inet " + TABLE + chains(chain)
                    + ends.stream()
                            .map(end -> "\nadd rule inet " + TABLE + " " + (end.outgoing() ? chain + "o" : chain)
                                    + " meta mark != " + MARK + " ip " + (end.outgoing() ? "daddr " : "saddr ")
                                    + end.address() + " queue flags bypass to " + QUEUE)
                            .collect(Collectors.joining()));
        }

        @Override
        String remove(String chain) {
            // Add the chains first, so that deleting them succeeds even if they were missing.
            return nft("add table inet " + TABLE + chains(chain) + "\ndelete chain inet " + TABLE + " " + chain
                    + "\ndelete chain inet " + TABLE + " " + chain + "o");
        }

        private String chains(String chain) {
            return baseChain(chain, "input") + baseChain(chain + "o", "output");
        }

        private String baseChain(String chain, String hook) {
            return "\nadd chain inet " + TABLE + " " + chain + " { type filter hook " + hook
                    + " priority -150; policy accept; }";
        }

        private String nft(String script) {
            return "nft -f - <<'EOF'\n" + script + "\nEOF";
        }
    },
    /** Uses legacy iptables, where each restore is atomic. Requires {@code CONFIG_NETFILTER_XT_TARGET_NFQUEUE}. */
    IPTABLES {
        @Override
        String add(String chain, List<LinkEnd> ends) {
            return restore(":" + chain + " - [0:0]\n:" + chain + "o - [0:0]\n"
                    + ends.stream()
                            .map(end -> "-A " + (end.outgoing() ? chain + "o -d " : chain + " -s ") + end.address()
                                    + " -j NFQUEUE --queue-num " + QUEUE + " --queue-bypass\n")
                            .collect(Collectors.joining())
                    + "-A INPUT" + jumpIfUnmarked(chain) + "\n-A OUTPUT" + jumpIfUnmarked(chain + "o"));
        }

        @Override
        String remove(String chain) {
            String chainExists = "iptables-legacy -n -L " + chain + " >/dev/null 2>&1";
            return "! " + chainExists + " || "
                    + restore("-D INPUT" + jumpIfUnmarked(chain) + "\n-D OUTPUT" + jumpIfUnmarked(chain + "o") + "\n-F "
                            + chain + "\n-F " + chain + "o\n-X " + chain + "\n-X " + chain + "o");
        }

        private String jumpIfUnmarked(String chain) {
            return " -m mark ! --mark " + MARK + " -j " + chain;
        }

        private String restore(String table) {
            return "iptables-legacy-restore -w -n <<'EOF'\n*filter\n" + table + "\nCOMMIT\nEOF";
        }
    };

    /** The shaper's queue number. Queue numbers are local to each network namespace. */
    static final int QUEUE = 23;
    /** The firewall mark of packets that the shaper has processed. */
    static final int MARK = 0x5c15;

    private static final String TABLE = "schism";

    /** Returns the command that starts queueing the packets of the given links. */
    abstract String add(String chain, List<LinkEnd> ends);

    /** Returns an idempotent command that removes the rules. */
    abstract String remove(String chain);
}
