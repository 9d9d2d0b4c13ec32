package io.schism.harness.tuning;

import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.NodeConfig;
import io.schism.harness.environment.process.SearchPath;
import io.schism.harness.environment.process.Subprocess;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Drops a fraction of the packets to and from local peer ports with nftables, forcing TCP retransmissions. A child
 * process owns the rules, so they disappear however the JVM exits. Not thread-safe.
 */
final class PacketLoss implements AutoCloseable {
    private static final Pattern PACKETS = Pattern.compile("counter packets (\\d+)");
    private static final long PARTS = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final String nft;
    private final String table;
    private final Process owner;

    private PacketLoss(String nft, String table, Process owner) {
        this.nft = nft;
        this.table = table;
        this.owner = owner;
    }

    /** Returns whether this machine supports packet loss. The result is cached. */
    static boolean isSupported() {
        return Machine.SUPPORTED;
    }

    private static final class Machine {
        static final boolean SUPPORTED = probe();

        private static boolean probe() {
            try (PacketLoss none = start(List.of(), 0)) {
                return none.dropped() == 0;
            } catch (EnvironmentException unsupported) {
                return false;
            }
        }
    }

    /**
     * Starts dropping packets.
     *
     * @param fraction the fraction of packets to drop in each direction
     * @throws EnvironmentException if nft is missing or rejects the rules
     */
    static PacketLoss start(List<NodeConfig> sites, double fraction) {
        String nft = SearchPath.findAnywhere("nft")
                .map(Path::toString)
                .orElseThrow(() -> new EnvironmentException("no nft found (Debian: apt-get install nftables)"));
        String table = "schism_loss_" + ProcessHandle.current().pid() + "_" + System.nanoTime();
        StringBuilder rules = new StringBuilder("add table inet " + table + " { flags owner; }\n"
                // Drop on input: a drop on output is reported to the sender, unlike real packet loss.
                + "add chain inet " + table + " loss { type filter hook input priority 0; }\n");
        for (NodeConfig site : sites) {
            for (String end : List.of("ip daddr %1$s tcp dport %2$d", "ip saddr %1$s tcp sport %2$d")) {
                rules.append(String.format(
                        Locale.ROOT,
                        "add rule inet %3$s loss " + end + " numgen random mod %4$d < %5$d counter drop%n",
                        site.listenHost(),
                        site.peerPort(),
                        table,
                        PARTS,
                        Math.round(fraction * PARTS)));
            }
        }
        try {
            Process owner = new ProcessBuilder(nft, "-i")
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            PacketLoss loss = new PacketLoss(nft, table, owner);
            OutputStream commands = owner.getOutputStream();
            commands.write(rules.toString().getBytes(StandardCharsets.UTF_8));
            commands.flush();
            loss.await(2 * sites.size());
            return loss;
        } catch (IOException e) {
            throw new EnvironmentException("nft cannot be run: " + e.getMessage(), e);
        }
    }

    private void await(int rules) {
        long limit = System.nanoTime() + TIMEOUT.toNanos();
        while (counters().filter(found -> found.size() == rules).isEmpty()) {
            if (!owner.isAlive() || System.nanoTime() > limit) {
                close();
                throw new EnvironmentException("nftables did not install the packet loss rules; run as root");
            }
            RealCluster.sleep(Duration.ofMillis(20));
        }
    }

    /** Returns the number of packets dropped so far. */
    long dropped() {
        return counters().orElse(List.of()).stream().mapToLong(Long::longValue).sum();
    }

    /** Returns each rule's packet counter; empty until the table exists. */
    private Optional<List<Long>> counters() {
        try {
            String text = Subprocess.run(Duration.ofSeconds(10), nft, "list", "table", "inet", table)
                    .output();
            return text.contains("chain loss")
                    ? Optional.of(PACKETS.matcher(text)
                            .results()
                            .map((MatchResult found) -> Long.valueOf(found.group(1)))
                            .toList())
                    : Optional.empty();
        } catch (IOException e) {
            throw new EnvironmentException("nft cannot be run: " + e.getMessage(), e);
        }
    }

    /** Removes the rules and waits until they are gone. */
    @Override
    public void close() {
        owner.destroy();
        var unused = owner.onExit().join();
    }
}
