package io.schism.checkers.spi.availability;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.spi.availability.AvailabilityMetrics.Downtime;
import io.schism.checkers.spi.availability.AvailabilityMetrics.Family;
import io.schism.checkers.spi.availability.AvailabilityMetrics.Gaps;
import io.schism.checkers.spi.availability.AvailabilityMetrics.Injection;
import io.schism.checkers.spi.availability.AvailabilityMetrics.Part;
import io.schism.checkers.spi.availability.AvailabilityMetrics.Window;
import io.schism.checkers.spi.availability.AvailabilityMetrics.Windows;
import io.schism.checkers.spi.availability.CompletionTimes.Interval;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.OperationKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Measures unavailability, overall and around each fault. The verdict is {@code valid} unless nothing succeeded or no
 * times were recorded; whether the system made enough progress is checked by {@code Liveness}.
 *
 * <p>Reads and writes are measured separately (see {@link Unavailability}) and reported as {@link AvailabilityMetrics}.
 * Operations that neither read nor write data, such as watch polls, are ignored.
 */
public final class Availability implements IncrementalChecker {
    static final String NAME = "availability";

    private final List<String> nodes;
    private final int concurrency;

    private Availability(List<String> nodes, int concurrency) {
        this.nodes = List.copyOf(nodes);
        this.concurrency = concurrency;
    }

    /**
     * Creates a checker that also reports metrics per node.
     *
     * @param nodes the node names in order; thread {@code i} is pinned to node {@code i mod nodes}
     * @param concurrency the number of client threads; process {@code p} ran on thread {@code p mod concurrency}
     */
    public static Availability ofNodes(List<String> nodes, int concurrency) {
        if (concurrency <= 0) {
            throw new IllegalArgumentException("concurrency (" + concurrency + ") must be positive");
        }
        return new Availability(nodes, concurrency);
    }

    /** Creates a checker that reports only cluster-wide metrics, for a history that does not name its nodes. */
    public static Availability ofCluster() {
        return new Availability(List.of(), 1);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        CompletionTimes completionTimes = new CompletionTimes(
                process -> nodes.isEmpty() ? null : nodes.get(process % concurrency % nodes.size()));
        return IncrementalCheck.decidedAtEnd(completionTimes::accept, () -> result(completionTimes));
    }

    private CheckResult result(CompletionTimes completionTimes) {
        if (!completionTimes.timed()) {
            return CheckResult.unknown(NAME, "some operations have no timestamp");
        }
        if (completionTimes.ok().stored() == 0) {
            return CheckResult.unknown(NAME, "no operation succeeded at all");
        }
        List<FaultPeriod> faults = completionTimes.faults();
        List<Interval> faultFree =
                completionTimes.run().without(faults.stream().map(Interval::of).toList());

        List<Downtime> faultDetails = new ArrayList<>();
        Map<String, List<Outage>> byFamily = new TreeMap<>();
        List<Unavailability> kinds = completionTimes.unavailability();
        for (FaultPeriod fault : faults) {
            Outage outage = Outage.of(fault, kinds);
            byFamily.computeIfAbsent(fault.family(), family -> new ArrayList<>())
                    .add(outage);
            faultDetails.add(describe(outage, kinds, completionTimes, faultFree));
        }
        List<Interval> withMajority = completionTimes.run().without(noMajority(faults));
        Function<List<Unavailability>, Gaps> gaps = some -> new Gaps(
                millis(longest(some, List.of(completionTimes.run()))),
                millis(longest(some, withMajority)),
                millis(longest(some, faultFree)));
        long declined = completionTimes.declinedWritesServed();
        Gaps worst = gaps.apply(kinds);
        AvailabilityMetrics details = new AvailabilityMetrics(
                worst.longestGapMs(),
                worst.longestGapWithMajorityMs(),
                worst.longestGapWithoutFaultMs(),
                only(OperationKind.READ, kinds).map(List::of).map(gaps),
                only(OperationKind.WRITE, kinds).map(List::of).map(gaps),
                completionTimes.errorsWithoutFault(),
                declined,
                families(byFamily),
                faultDetails);
        String excused = declined == 0 ? "" : "; " + Formats.count(declined, "declined write") + " counted as served";
        return CheckResult.of(NAME, Verdict.VALID, reason(kinds, faults, faultFree) + excused, details);
    }

    private static Optional<Unavailability> only(OperationKind wanted, List<Unavailability> kinds) {
        return kinds.stream().filter(kind -> kind.kind() == wanted).findFirst();
    }

    private static long longest(List<Unavailability> kinds, List<Interval> intervals) {
        return kinds.stream().mapToLong(kind -> kind.longest(intervals)).max().orElse(Outage.NEVER);
    }

    /** Returns the intervals in which the active faults leave no node connected to a majority. */
    private List<Interval> noMajority(List<FaultPeriod> faults) {
        long[] changes = faults.stream()
                .flatMapToLong(fault -> LongStream.of(fault.from(), fault.to()))
                .sorted()
                .distinct()
                .toArray();
        List<Interval> times = new ArrayList<>();
        for (int i = 1; i < changes.length; i++) {
            Interval time = new Interval(changes[i - 1], changes[i]);
            List<FaultPeriod> active = faults.stream()
                    .filter(fault -> fault.from() <= time.from() && fault.to() >= time.to())
                    .toList();
            if (!nodes.isEmpty() && nodes.stream().noneMatch(node -> reachesMajority(node, active))) {
                times.add(time);
            }
        }
        return times;
    }

    private boolean reachesMajority(String node, List<FaultPeriod> active) {
        long reachableNodes = nodes.stream()
                .filter(peer -> active.stream()
                        .noneMatch(fault -> fault.down().contains(node)
                                || fault.down().contains(peer)
                                || fault.cuts(node, peer)
                                || fault.cuts(peer, node)))
                .count();
        return 2 * reachableNodes > nodes.size();
    }

    private static String reason(List<Unavailability> kinds, List<FaultPeriod> faults, List<Interval> faultFree) {
        return kinds.isEmpty()
                ? "no read or write needed a quorum"
                : kinds.stream().map(kind -> reason(kind, faults, faultFree)).collect(Collectors.joining("; "));
    }

    /**
     * Summarizes the longest unavailability of reads or of writes. Names every fault that overlaps it, because any of
     * them may be the cause.
     */
    private static String reason(Unavailability kind, List<FaultPeriod> faults, List<Interval> faultFree) {
        long worst = faults.stream().mapToLong(kind::around).max().orElse(0);
        String names = faults.stream()
                .filter(fault -> kind.around(fault) == worst)
                .map(FaultPeriod::name)
                .distinct()
                .collect(Collectors.joining(" and "));
        return "longest " + kind.kind().id() + " unavailability: "
                + (faults.isEmpty() ? "" : describe(worst) + " around " + names + ", ")
                + describe(kind.longest(faultFree)) + " without any fault";
    }

    private Downtime describe(
            Outage outage, List<Unavailability> kinds, CompletionTimes completionTimes, List<Interval> faultFree) {
        FaultPeriod fault = outage.fault();
        Interval time = Interval.of(fault);
        Interval before = null;
        Interval after = null;
        for (Interval interval : faultFree) {
            if (interval.to() <= time.from()) {
                before = interval;
            }
            if (after == null && interval.from() >= time.to()) {
                after = interval;
            }
        }
        return new Downtime(
                new Injection(
                        fault.id(),
                        fault.family(),
                        fault.name(),
                        fault.targets(),
                        millis(time.from()),
                        millis(time.to()),
                        fault.healed() != null),
                millis(outage.downtime()),
                millis(outage.recovery()),
                only(OperationKind.READ, kinds).map(reads -> millis(reads.around(fault))),
                only(OperationKind.WRITE, kinds).map(writes -> millis(writes.around(fault))),
                new Windows(
                        window(before, kinds, completionTimes),
                        window(time, kinds, completionTimes),
                        window(after, kinds, completionTimes)),
                parts(kinds, Unavailability::byF, fault),
                nodes.isEmpty() ? Optional.empty() : Optional.of(parts(kinds, Unavailability::byNode, fault)));
    }

    /** Measures each node or function like the cluster: by the worse of its reads and its writes. */
    private static Map<String, Part> parts(
            List<Unavailability> kinds, Function<Unavailability, Map<String, EventTimes>> split, FaultPeriod fault) {
        Map<String, List<Unavailability>> parts = new TreeMap<>();
        for (Unavailability kind : kinds) {
            split.apply(kind)
                    .forEach((name, times) ->
                            parts.computeIfAbsent(name, _ -> new ArrayList<>()).add(kind.of(times)));
        }
        Map<String, Part> details = new LinkedHashMap<>();
        parts.forEach((name, own) -> {
            Outage outage = Outage.of(fault, own);
            long served = own.stream()
                    .mapToLong(kind -> kind.responses().count(Interval.of(fault)))
                    .sum();
            details.put(name, new Part(millis(outage.downtime()), millis(outage.recovery()), served));
        });
        return details;
    }

    private static @Nullable Window window(
            @Nullable Interval time, List<Unavailability> kinds, CompletionTimes completionTimes) {
        if (time == null) {
            return null;
        }
        long ok = completionTimes.ok().count(time);
        long completed = completionTimes.completed().count(time);
        return new Window(
                millis(time.length()),
                millis(longest(kinds, List.of(time))),
                ok,
                completed == 0 ? null : Math.round(1_000.0 * ok / completed) / 1_000.0);
    }

    private static Map<String, Family> families(Map<String, List<Outage>> byFamily) {
        Map<String, Family> details = new LinkedHashMap<>();
        byFamily.forEach((family, outages) -> {
            long[] downtimes =
                    outages.stream().mapToLong(Outage::downtime).sorted().toArray();
            long[] recoveries = outages.stream()
                    .mapToLong(Outage::recovery)
                    .filter(recovery -> recovery != Outage.NEVER)
                    .sorted()
                    .toArray();
            Family summary = new Family(
                    outages.size(),
                    millis(median(downtimes)),
                    millis(downtimes[downtimes.length - 1]),
                    millis(median(recoveries)),
                    millis(Arrays.stream(recoveries).max().orElse(Outage.NEVER)));
            details.put(family, summary);
        });
        return details;
    }

    private static long median(long[] sorted) {
        return sorted.length == 0 ? Outage.NEVER : sorted[sorted.length / 2];
    }

    private static @Nullable Double millis(long nanos) {
        return nanos == Outage.NEVER ? null : Math.round(nanos / 1_000.0) / 1_000.0;
    }

    private static String describe(long nanos) {
        return String.format(Locale.ROOT, "%,d ms", Math.round(nanos / 1e6));
    }
}
