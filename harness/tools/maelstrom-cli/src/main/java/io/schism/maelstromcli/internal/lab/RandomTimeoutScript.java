package io.schism.maelstromcli.internal.lab;

import static java.util.stream.Collectors.groupingBy;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.spi.Formats;
import io.schism.maelstromcli.internal.lab.ElectionTimeouts.Timeout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks {@link TimerRule#TIMEOUT_RANDOM} on nodes whose vote requests have been held since they started. A busy
 * machine makes equal timeouts differ, but not the reverse, so only differences well above its delays count.
 */
final class RandomTimeoutScript {
    /** The pairs of timeouts that a verdict needs. */
    private static final int PAIRS = 24;

    /** The share of pairs that must be equal to fail. A timer with only two possible timeouts stays far below. */
    private static final double EQUAL_SHARE = 0.85;

    /** The share of pairs that must differ to pass. */
    private static final double DIFFERENT_SHARE = 0.35;

    /** Timeouts are equal if they differ by at most this time, or by this share of their length. */
    private static final Duration TOLERANCE = Duration.ofMillis(10);

    private static final double RELATIVE_TOLERANCE = 0.02;

    private final LabCluster cluster;

    private record Pair(Timeout one, Timeout other) {
        boolean differsByMoreThan(long nanos) {
            double tolerance = Math.max(TOLERANCE.toNanos(), RELATIVE_TOLERANCE * one.nanos());
            return Math.abs(one.nanos() - other.nanos()) > Math.max(tolerance, nanos);
        }

        String describe() {
            return "%s waited %s and %s waited %s"
                    .formatted(one.node(), Formats.duration(one.nanos()), other.node(), Formats.duration(other.nanos()));
        }

        List<RaftEvent> events() {
            return Stream.of(one, other)
                    .flatMap(timeout -> Stream.concat(timeout.start().stream(), Stream.of(timeout.campaign())))
                    .toList();
        }
    }

    RandomTimeoutScript(LabCluster cluster) {
        this.cluster = cluster;
    }

    void play() {
        for (int seen = PAIRS; !areRandom(timeouts()); seen++) {
            int enough = seen;
            cluster.await(
                    "election timeouts that differ by more than the delays of this machine",
                    () -> timeouts().stream().mapToInt(List::size).sum() > enough);
        }
        new LabElections(cluster).settle();
    }

    /** Returns the timeouts of each node. */
    private List<List<Timeout>> timeouts() {
        return List.copyOf(cluster.timeoutsSince(0).stream()
                .filter(timeout -> timeout.start().isPresent())
                .collect(groupingBy(Timeout::node))
                .values());
    }

    private boolean areRandom(List<List<Timeout>> byNode) {
        List<Pair> successive = new ArrayList<>();
        List<Pair> parallel = new ArrayList<>();
        for (int node = 0; node < byNode.size(); node++) {
            List<Timeout> own = byNode.get(node);
            successive.addAll(zip(own, own.subList(1, own.size())));
            parallel.addAll(zip(own, node == 0 ? List.of() : byNode.get(node - 1)));
        }
        // With pre-votes, a single node may be the only one to campaign.
        return differ(successive, "the nodes repeated their election timeouts")
                && (byNode.size() == 1 || differ(parallel, "the nodes drew the same sequence of election timeouts"));
    }

    private static List<Pair> zip(List<Timeout> ones, List<Timeout> others) {
        return IntStream.range(0, Math.min(ones.size(), others.size()))
                .mapToObj(i -> new Pair(ones.get(i), others.get(i)))
                .toList();
    }

    /** Returns whether the pairs are known to differ, and fails the case if they are known not to. */
    private boolean differ(List<Pair> pairs, String otherwise) {
        if (pairs.size() < PAIRS) {
            return false;
        }
        List<Pair> equal =
                pairs.stream().filter(pair -> !pair.differsByMoreThan(0)).toList();
        if (equal.size() >= EQUAL_SHARE * pairs.size()) {
            Pair example = equal.get(equal.size() - 1);
            cluster.fail(TimerRule.TIMEOUT_RANDOM.violation(
                    "%s in %s of %s comparisons: %s"
                            .formatted(otherwise, equal.size(), pairs.size(), example.describe()),
                    example.events()));
        }
        long noise = 2 * cluster.schedulingDelay();
        return pairs.stream().filter(pair -> pair.differsByMoreThan(noise)).count() >= DIFFERENT_SHARE * pairs.size();
    }
}
