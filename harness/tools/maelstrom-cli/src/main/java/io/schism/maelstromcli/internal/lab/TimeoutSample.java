package io.schism.maelstromcli.internal.lab;

import static java.util.stream.Collectors.groupingBy;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.raft.RaftEvent;
import io.schism.maelstromcli.internal.lab.ElectionTimeouts.Timeout;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks {@link TimerRule#TIMEOUT_RANDOM} on the timeouts of nodes that have heard nothing since they started. A busy
 * machine makes equal timeouts differ, so between a violation and proof of randomness there is a range with neither.
 */
final class TimeoutSample {
    /** The pairs of timeouts that a verdict needs. */
    private static final int PAIRS = 32;

    private static final double EQUAL_SHARE = 0.8;
    private static final double DIFFERENT_SHARE = 0.6;

    /** A coarse timer has few possible timeouts. Each is at least this frequent, unlike those that delays cause. */
    private static final double FREQUENT_SHARE = 0.2;

    /** Timeouts are equal if they differ by at most this time, or by this share of their length. */
    private static final Duration TOLERANCE = Duration.ofMillis(15);

    private static final double RELATIVE_TOLERANCE = 0.03;

    private final List<Timeout> timeouts;
    private final List<Pair> successive;
    private final List<Pair> parallel;
    private final boolean singleNode;

    private record Pair(Timeout one, Timeout other) {
        boolean differsByMoreThan(long nanos) {
            long tolerance = Math.max(TOLERANCE.toNanos(), Math.round(RELATIVE_TOLERANCE * one.nanos()));
            return Math.abs(one.nanos() - other.nanos()) > Math.max(tolerance, nanos);
        }

        boolean isEqual() {
            return !differsByMoreThan(0);
        }

        List<RaftEvent> events() {
            return Stream.of(one, other)
                    .flatMap(timeout -> Stream.concat(timeout.start().stream(), Stream.of(timeout.campaign())))
                    .toList();
        }
    }

    /** Pairs the timeouts. Those that began before {@code ready} competed with starting nodes, and are left out. */
    TimeoutSample(List<Timeout> all, long ready) {
        timeouts = all.stream().filter(timeout -> timeout.start().isPresent()).toList();
        List<List<Timeout>> byNode =
                List.copyOf(timeouts.stream().collect(groupingBy(Timeout::node)).values());
        successive = byNode.stream()
                .flatMap(own -> zip(own, own.subList(1, own.size()), ready))
                .toList();
        parallel = IntStream.range(1, byNode.size())
                .boxed()
                .flatMap(node -> zip(byNode.get(node - 1), byNode.get(node), ready))
                .toList();
        singleNode = byNode.size() == 1; // which pre-votes allow
    }

    private static Stream<Pair> zip(List<Timeout> ones, List<Timeout> others, long ready) {
        return IntStream.range(0, Math.min(ones.size(), others.size()))
                .mapToObj(i -> new Pair(ones.get(i), others.get(i)))
                .filter(pair -> pair.events().stream().allMatch(event -> event.time() >= ready));
    }

    /** Returns whether the timeouts differ by more than delays of this many nanoseconds explain. */
    boolean isRandom(long delay) {
        return differ(successive, 2 * delay) && (singleNode || differ(parallel, 2 * delay));
    }

    private boolean differ(List<Pair> pairs, long noise) {
        List<Pair> different =
                pairs.stream().filter(pair -> pair.differsByMoreThan(noise)).toList();
        long coarse = different.stream()
                .filter(pair -> isFrequent(pair.one()) && isFrequent(pair.other()))
                .count();
        return pairs.size() >= PAIRS && Math.max(different.size(), 2 * coarse) >= DIFFERENT_SHARE * pairs.size();
    }

    private boolean isFrequent(Timeout timeout) {
        long equal = timeouts.stream()
                .filter(other -> new Pair(timeout, other).isEqual())
                .count();
        return equal >= FREQUENT_SHARE * timeouts.size();
    }

    Optional<LabViolation> violation() {
        return violation(successive, "the nodes repeated their election timeouts")
                .or(() -> violation(parallel, "the nodes drew the same sequence of election timeouts"));
    }

    private static Optional<LabViolation> violation(List<Pair> pairs, String what) {
        List<Pair> equal = pairs.stream().filter(Pair::isEqual).toList();
        if (pairs.size() < PAIRS || equal.size() < EQUAL_SHARE * pairs.size()) {
            return Optional.empty();
        }
        Pair last = equal.getLast();
        return Optional.of(TimerRule.TIMEOUT_RANDOM.violation(
                "%s in %s of %s pairs, such as %s and %s"
                        .formatted(
                                what,
                                equal.size(),
                                pairs.size(),
                                Formats.duration(last.one().nanos()),
                                Formats.duration(last.other().nanos())),
                last.events()));
    }
}
