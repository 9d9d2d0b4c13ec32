package io.schism.tune.internal;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.stats.StatisticsMetrics;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.results.spi.result.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The measured failovers of one setting (heartbeat interval and election timeout). Immutable.
 *
 * @param timeouts the setting
 * @param lost one entry for each failover
 * @param stalls the injected leader stalls; the constructor adds up equal ones
 * @param spuriousElections the number of elections without a fault
 * @param problem the reason the measurement was aborted, if any
 * @param consistency the result of checking the client history
 * @param virtual the same trials with real servers on a virtual clock, if they were possible
 */
public record Measurement(
        Timeouts timeouts,
        List<Failover> lost,
        List<InjectedStall> stalls,
        int spuriousElections,
        Optional<String> problem,
        Consistency consistency,
        Optional<Measurement> virtual) {
    /** The fewest failovers in real time against which the virtual ones can be checked. */
    public static final int MIN_REAL_FAILOVERS = 3;

    /** The fewest failovers that give their median a confidence interval, and so allow a comparison. */
    public static final int MIN_COMPARED = 6;

    /** The factor by which real failovers may lie outside the range of the virtual ones. */
    private static final double TOLERANCE = 1.15;

    public Measurement {
        lost = List.copyOf(lost);
        stalls = InjectedStall.totals(stalls);
    }

    /** Creates a measurement on a single clock. */
    public Measurement(
            Timeouts timeouts,
            List<Failover> lost,
            List<InjectedStall> stalls,
            int spuriousElections,
            Optional<String> problem,
            Consistency consistency) {
        this(timeouts, lost, stalls, spuriousElections, problem, consistency, Optional.empty());
    }

    /**
     * Adds the trials on the virtual clock. The worse of the two verdicts applies. Computing takes no virtual time, so
     * each trial is lengthened by the median time that a real leader needed for its first write, beyond two round
     * trips.
     */
    Measurement withVirtual(Measurement trials, Duration roundTrip) {
        Duration processing = median(each -> each.elected.map(each.outage::minus))
                .map(time -> time.minus(roundTrip.multipliedBy(2)))
                .filter(time -> !time.isNegative())
                .orElse(Duration.ZERO);
        List<Failover> lengthened = trials.lost.stream()
                .map(each -> new Failover(each.outage.plus(processing), each.detection, each.elected))
                .toList();
        return new Measurement(
                timeouts,
                lost,
                stalls,
                spuriousElections,
                problem,
                consistency.and(trials.consistency),
                Optional.of(
                        new Measurement(timeouts, lengthened, trials.stalls, 0, trials.problem, trials.consistency)));
    }

    /**
     * Returns the trials on the virtual clock if they are more, and the median of at least {@link #MIN_REAL_FAILOVERS}
     * real ones lies roughly between their 5th and 95th percentiles. Otherwise returns those in real time. This rules
     * out only a gross difference: the medians may still differ.
     */
    public Measurement sample() {
        return virtual.filter(trials -> lost.size() >= MIN_REAL_FAILOVERS && trials.lost.size() > lost.size())
                .filter(trials -> {
                    double real = (double) outages().median().toNanos();
                    return real * TOLERANCE >= trials.outages().percentile(5).toNanos()
                            && real <= trials.outages().percentile(95).toNanos() * TOLERANCE;
                })
                .orElse(this);
    }

    /** Returns whether a failover in real time took clearly longer than any in the {@link #sample}. */
    boolean hasSlowerTailInRealTime() {
        return outages().max().toNanos() > sample().outages().max().toNanos() * TOLERANCE;
    }

    /** Returns whether the sample is large enough for {@link #isSignificantlyFasterThan} to find a gain. */
    boolean isComparable() {
        return sample().lost.size() >= MIN_COMPARED;
    }

    /** Returns whether the interval of the median lies wholly below that of a baseline, and the p90 is no higher. */
    boolean isSignificantlyFasterThan(Measurement baseline) {
        if (isEmpty() || baseline.isEmpty()) {
            return false;
        }
        Distribution own = sample().outages();
        Distribution other = baseline.sample().outages();
        return own.interval(50).high().map(other.interval(50)::atMost).equals(Optional.of(Verdict.INVALID))
                && own.percentile(90).compareTo(other.percentile(90)) <= 0;
    }

    /**
     * The phases of one failover, measured from the fault.
     *
     * @param outage the time until a write sent after the fault succeeded
     * @param detection the time until a node became a candidate; empty if not logged
     * @param elected the time until a new leader was elected; empty if not logged
     */
    public record Failover(Duration outage, Optional<Duration> detection, Optional<Duration> elected) {}

    /**
     * The verdict of the run, which covers the client history, the replicas and crashes. Immutable.
     *
     * @param reason the reason for the verdict
     * @param operations the number of operations checked
     */
    public record Consistency(Verdict verdict, String reason, int operations) {
        static final Consistency NONE = new Consistency(Verdict.UNKNOWN, "nothing was recorded", 0);

        static Consistency of(RunOutcome run) {
            Result result = run.result();
            // Failed operations had no effect and are not checked.
            long checked = StatisticsMetrics.in(result.checks())
                    .map(counts -> counts.operations() - counts.all().fail())
                    .orElse(0L);
            return new Consistency(
                    result.withoutBaseline(), result.observed().describe() + " (" + run.directory() + ")", (int)
                            checked);
        }

        private Consistency and(Consistency later) {
            Consistency worse = !equals(NONE) && verdict.and(later.verdict) == verdict ? this : later;
            return new Consistency(worse.verdict, worse.reason, operations + later.operations);
        }
    }

    /** Returns an empty measurement. */
    static Measurement none(Timeouts timeouts, Optional<String> problem) {
        return new Measurement(timeouts, List.of(), List.of(), 0, problem, Consistency.NONE);
    }

    /** Returns the number of injected stalls of all kinds. */
    public int pauses() {
        return stalls.stream().mapToInt(InjectedStall::trials).sum();
    }

    /** Returns how many of the {@link #pauses} led to a new term. */
    public int pausesWithElection() {
        return stalls.stream().mapToInt(InjectedStall::elections).sum();
    }

    /** Returns whether the run is invalid. */
    public boolean violatesConsistency() {
        return consistency.verdict() == Verdict.INVALID;
    }

    /** Returns whether no failover was measured. */
    public boolean isEmpty() {
        return lost.isEmpty();
    }

    /** Returns the distribution of failover times. */
    public Distribution outages() {
        return new Distribution(lost.stream().map(Failover::outage).toList());
    }

    /** Returns the times of every second failover, beginning with this index. There must be at least two. */
    Distribution everySecondOutage(int first) {
        return new Distribution(IntStream.iterate(first, i -> i < lost.size(), i -> i + 2)
                .mapToObj(i -> lost.get(i).outage())
                .toList());
    }

    /** Returns the median of a failover phase; empty if it was never logged. */
    public Optional<Duration> median(Function<Failover, Optional<Duration>> time) {
        List<Duration> samples =
                lost.stream().flatMap(each -> time.apply(each).stream()).toList();
        return samples.isEmpty() ? Optional.empty() : Optional.of(new Distribution(samples).median());
    }

    /** Merges this measurement with a later one of the same setting. */
    Measurement and(Measurement later) {
        List<Failover> all = new ArrayList<>(lost);
        all.addAll(later.lost);
        return new Measurement(
                timeouts,
                all,
                Stream.concat(stalls.stream(), later.stalls.stream()).toList(),
                spuriousElections + later.spuriousElections,
                later.problem,
                consistency.and(later.consistency));
    }
}
