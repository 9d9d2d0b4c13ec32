package io.schism.local.internal.proxy;

import io.schism.base.spi.process.SearchPath;
import io.schism.base.spi.process.Subprocess;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Drops packets that the proxy sends, with nftables, so that the kernel retransmits them. Needs Linux and root.
 * Thread-safe.
 *
 * <p>Every packet that the proxy sends to a node or client belongs to one directed link, but its addresses do not say
 * which. Each active loss therefore owns one bit of the DSCP field in the IP header. The proxy sets that bit on the
 * sockets of the impaired links, and the rule drops a fraction of the packets that carry it.
 *
 * <p>A child process owns each rule, so the rule disappears however the JVM exits.
 */
final class PacketLoss implements AutoCloseable {
    /** The DSCP bits of the type-of-service byte. The two lowest bits belong to ECN. */
    private static final List<Integer> MARKS = List.of(0x04, 0x08, 0x10, 0x20, 0x40, 0x80);

    private static final Pattern COUNTER = Pattern.compile("counter packets (\\d+)");
    private static final long PARTS = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Map<Integer, Rule> rules = new ConcurrentHashMap<>();
    private boolean probed;
    private Optional<String> unsupportedReason = Optional.empty();

    /** Returns why this machine cannot drop packets, with a hint, or empty if it can. The first call runs nft. */
    synchronized Optional<String> unsupportedReason() {
        if (!probed) {
            unsupportedReason =
                    probe().map(reason -> "packet loss between local nodes " + reason + ", or use --env docker");
            probed = true;
        }
        return unsupportedReason;
    }

    private static Optional<String> probe() {
        Optional<Path> nft = SearchPath.findAnywhere("nft");
        if (nft.isEmpty()) {
            return Optional.of("needs Linux and nft; install it (Debian: apt-get install nftables)");
        }
        try {
            String commands = commands(tableName(), MARKS.get(0), 1, Set.of(1), Set.of(1));
            return Subprocess.run(TIMEOUT, nft.get().toString(), "--check", commands)
                                    .exitCode()
                            == 0
                    ? Optional.empty()
                    : Optional.of("needs root and Linux 5.12 or later; run as root");
        } catch (IOException e) {
            return Optional.of("needs nft, which cannot be run (" + e.getMessage() + "); reinstall it");
        }
    }

    /**
     * Installs a rule. It drops nothing until a socket carries its {@linkplain Rule#mark mark}. The ports confine the
     * rule to this cluster, because other runs use the same marks.
     *
     * @param listening the ports on which the proxy accepts connections
     * @param targets the ports to which the proxy connects
     * @throws FaultException if the rule cannot be installed, or if six losses are already active
     */
    synchronized Rule start(double probability, Set<Integer> listening, Set<Integer> targets) {
        int mark = MARKS.stream()
                .filter(bit -> !rules.containsKey(bit))
                .findFirst()
                .orElseThrow(() -> new FaultException(
                        "at most " + MARKS.size() + " packet losses can overlap on local nodes; use --env docker"));
        String nft = SearchPath.findAnywhere("nft").map(Path::toString).orElse("nft");
        String table = tableName();
        try {
            Rule rule = new Rule(
                    nft,
                    table,
                    mark,
                    new ProcessBuilder(nft, "--interactive")
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start());
            rules.put(mark, rule);
            rule.install(commands(table, mark, probability, listening, targets));
            return rule;
        } catch (IOException e) {
            throw new FaultException("nft cannot be run: " + e.getMessage(), e);
        }
    }

    private static String tableName() {
        return "schism_loss_" + ProcessHandle.current().pid() + "_" + Long.toUnsignedString(System.nanoTime());
    }

    /** Returns the commands on one line, which nft applies as one transaction. */
    private static String commands(
            String table, int mark, double probability, Set<Integer> listening, Set<Integer> targets) {
        long share = Math.round(probability * PARTS);
        String drop = (share < PARTS ? " numgen random mod " + PARTS + " < " + share : "") + " counter drop";
        String rule = "add rule ip " + table + " loss iif lo @nh,8,8 & " + mark + " != 0 tcp ";
        return String.join(
                "; ",
                "add table ip " + table + " { flags owner; }",
                // Drop on input: a drop on output is reported to the sender, unlike real packet loss.
                "add chain ip " + table + " loss { type filter hook input priority 0; }",
                rule + "sport " + ports(listening) + drop,
                rule + "dport " + ports(targets) + drop);
    }

    private static String ports(Set<Integer> ports) {
        return ports.stream().map(String::valueOf).collect(Collectors.joining(", ", "{ ", " }"));
    }

    /** Removes all rules. */
    @Override
    public void close() {
        rules.values().forEach(Rule::close);
    }

    /** An installed rule. */
    final class Rule implements AutoCloseable {
        private final String nft;
        private final String table;
        private final int mark;
        private final Process owner;
        private final AtomicLong dropped = new AtomicLong();

        private Rule(String nft, String table, int mark, Process owner) {
            this.nft = nft;
            this.table = table;
            this.mark = mark;
            this.owner = owner;
        }

        private void install(String commands) throws IOException {
            boolean installed = false;
            try {
                owner.getOutputStream().write((commands + "\n").getBytes(StandardCharsets.UTF_8));
                owner.getOutputStream().flush();
                installed = Polling.until(
                        found -> found || !owner.isAlive(), this::readCounters, Duration.ofMillis(20), TIMEOUT);
            } finally {
                if (!installed) {
                    close();
                }
            }
            if (!installed) {
                throw new FaultException("nftables did not install the packet loss rule; see schism doctor --all");
            }
        }

        /** Returns the bit of the type-of-service byte that subjects a packet to this rule. */
        int mark() {
            return mark;
        }

        /** Returns the number of packets that the kernel has dropped, or the last count once the rule is removed. */
        long dropped() {
            var _ = owner.isAlive() && readCounters();
            return dropped.get();
        }

        /** Updates the count, and returns whether the rule exists. */
        private boolean readCounters() {
            try {
                List<Long> counters = COUNTER.matcher(Subprocess.run(TIMEOUT, nft, "list", "table", "ip", table)
                                .output())
                        .results()
                        .map(counter -> Long.valueOf(counter.group(1)))
                        .toList();
                dropped.accumulateAndGet(
                        counters.stream().mapToLong(Long::longValue).sum(), Math::max);
                return !counters.isEmpty();
            } catch (IOException e) {
                throw new FaultException("nft cannot be run: " + e.getMessage(), e);
            }
        }

        /** Removes the rule and waits until it is gone. Idempotent. */
        @Override
        public void close() {
            var _ = owner.destroyForcibly()
                    .onExit()
                    .completeOnTimeout(owner, TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                    .join();
            rules.remove(mark, this);
        }
    }
}
