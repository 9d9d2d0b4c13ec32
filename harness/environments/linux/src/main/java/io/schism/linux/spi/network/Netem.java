package io.schism.linux.spi.network;

import io.schism.nemesis.control.LinkImpairment;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The configuration of one netem qdisc.
 *
 * @param arguments the arguments to {@code tc qdisc add}
 * @param fraction the fraction of packets to redirect through this qdisc on a separate device ({@link NetemLanes});
 *     empty if all packets of the link pass through it ({@link NetemBands})
 * @param affectedPackets derives the number of affected packets from the qdisc's counters
 */
record Netem(String arguments, OptionalDouble fraction, ToLongFunction<Counters> affectedPackets) {
    /**
     * Runs a command on a machine and returns its output. Throws {@link io.schism.nemesis.FaultException} if the
     * command fails.
     */
    @FunctionalInterface
    interface Shell {
        String run(String command);
    }

    /** The network interface through which packets leave a sidecar. */
    static final String DEVICE = "eth0";

    /** A queue limit so high that netem never drops a packet because the queue is full. */
    private static final String LARGE_QUEUE = "netem limit 100000";
    /** A short queue for rate-limited links. As in a router, packets that do not fit are dropped. */
    private static final String SMALL_QUEUE = "netem limit 100";
    /**
     * Keeps jitter from reordering packets: netem preserves order when a rate is set, even one that is never reached.
     */
    private static final String IN_ORDER = " rate 100gbit";
    /**
     * The arguments of a netem that passes packets unchanged. They include {@code corrupt} and {@code rate} because
     * {@code tc qdisc change} resets all omitted options except those two.
     */
    static final String NO_OP = LARGE_QUEUE + " corrupt 0%" + IN_ORDER;

    private static final long RANDOM = 4_294_963_256L; // SKF_AD_OFF + SKF_AD_RANDOM of linux/filter.h

    static Netem delay(LinkImpairment.Delay delay) {
        return forAllPackets(
                LARGE_QUEUE + " delay " + time(delay.delay()) + " " + time(delay.jitter()) + " "
                        + percent(delay.correlation()) + IN_ORDER,
                Counters::arrived);
    }

    static Netem reorder(LinkImpairment.Reorder reorder) {
        return forAllPackets(
                LARGE_QUEUE + " delay " + time(reorder.delay()) + " reorder " + percent(reorder.probability()),
                Counters::reordered);
    }

    static Netem loss(LinkImpairment.Loss loss) {
        return forAllPackets(LARGE_QUEUE + " loss " + percent(loss.probability()), Counters::dropped);
    }

    static Netem rate(LinkImpairment.Rate rate) {
        return forAllPackets(
                SMALL_QUEUE + " rate " + rate.bytesPerSecond() + "bps", Counters::arrived); // in tc, bps means bytes/s
    }

    static Netem duplicate(LinkImpairment.Duplicate duplicate) {
        return forFraction(LARGE_QUEUE + " duplicate 100%", duplicate.probability(), counters -> counters.sent() / 2);
    }

    static Netem corrupt(LinkImpairment.Corrupt corrupt) {
        return forFraction(LARGE_QUEUE + " corrupt 100%", corrupt.probability(), Counters::sent);
    }

    private static Netem forAllPackets(String arguments, ToLongFunction<Counters> affectedPackets) {
        return new Netem(arguments, OptionalDouble.empty(), affectedPackets);
    }

    private static Netem forFraction(String arguments, double fraction, ToLongFunction<Counters> affectedPackets) {
        return new Netem(arguments, OptionalDouble.of(fraction), affectedPackets);
    }

    private static String time(Duration duration) {
        return duration.toNanos() / 1_000 + "us";
    }

    private static String percent(double fraction) {
        return BigDecimal.valueOf(fraction)
                        .movePointRight(2)
                        .stripTrailingZeros()
                        .toPlainString() + "%";
    }

    /**
     * Returns a classic BPF program that randomly matches the given fraction of the packets sent to an address. The
     * program sees the whole Ethernet frame, in which the IPv4 destination is at offset 30.
     */
    static String bytecode(String address, double fraction) {
        long destination = 0;
        for (String part : address.split("\\.")) {
            destination = destination << 8 | Long.parseLong(part);
        }
        long threshold = Math.max(0, Math.round(fraction * 0x1p32) - 1);
        return "6,32 0 0 30,21 0 3 " + destination + ",32 0 0 " + RANDOM + ",37 1 0 " + threshold
                + ",6 0 0 4294967295,6 0 0 0";
    }

    /** Returns a command that runs the lines as one {@code tc} batch, and fails at the first error. */
    static String batch(List<String> lines) {
        return "tc -batch - <<'EOF'\n" + String.join("\n", lines) + "\nEOF";
    }

    /**
     * Returns a command that runs the lines as one {@code tc} batch and ignores errors, since an object may already be
     * gone. The caller must verify the removal.
     */
    static String forcedBatch(List<String> lines) {
        return "tc -force -batch - <<'EOF' || true\n" + String.join("\n", lines) + "\nEOF";
    }

    /** Returns the smallest positive integer that is not taken. */
    static int firstFree(IntPredicate taken) {
        return IntStream.iterate(1, number -> number + 1)
                .filter(number -> !taken.test(number))
                .findFirst()
                .orElseThrow();
    }

    /**
     * The statistics of one netem qdisc.
     *
     * @param sent packets that passed through
     * @param dropped packets dropped deliberately or because the queue was full
     * @param reordered packets sent ahead of earlier ones, which tc reports as requeues
     * @param backlog packets currently queued, including those in child qdiscs
     */
    record Counters(long sent, long dropped, long reordered, long backlog) {
        private static final Counters NONE = new Counters(0, 0, 0, 0);

        private static final Pattern NETEM = Pattern.compile("qdisc netem ([0-9a-f]+): [^\\n]*\\n"
                + "\\s*Sent \\d+ bytes (\\d+) pkt \\(dropped (\\d+), overlimits \\d+ requeues (\\d+)\\)\\s*\\n"
                + "\\s*backlog \\S+ (\\d+)p");

        long arrived() {
            return sent + backlog;
        }

        /** Parses the output of {@code tc -s qdisc show dev …}. The keys are qdisc handles as tc prints them. */
        static Map<String, Counters> parse(String listing) {
            Map<String, Counters> counters = new HashMap<>();
            Matcher matcher = NETEM.matcher(listing);
            while (matcher.find()) {
                counters.put(
                        matcher.group(1),
                        new Counters(
                                Long.parseLong(matcher.group(2)),
                                Long.parseLong(matcher.group(3)),
                                Long.parseLong(matcher.group(4)),
                                Long.parseLong(matcher.group(5))));
            }
            return counters;
        }

        /** Returns the counters of one qdisc, or zeros if it is not listed. */
        static Counters of(String handle, Map<String, Counters> countersByHandle) {
            return countersByHandle.getOrDefault(handle, NONE);
        }
    }
}
