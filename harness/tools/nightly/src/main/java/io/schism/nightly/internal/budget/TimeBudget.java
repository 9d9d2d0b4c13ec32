package io.schism.nightly.internal.budget;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.text.Formats;
import io.schism.nemesis.Polling;
import io.schism.nightly.internal.plan.PlannedRun;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The time limit of a campaign, which includes the time spent before an interruption. Thread-safe. */
public final class TimeBudget {
    /** The least time in which a run can end, and so the least that is worth starting one. */
    private static final Duration MIN_RUN_DURATION = Duration.ofSeconds(25);

    /** How much longer than the recent runs the next one may take. */
    private static final Duration MARGIN = Duration.ofSeconds(10);

    /** How long after the budget a run that the verdict depends on may be expected to end, at most. */
    private static final Duration MAX_OVERRUN = Duration.ofMinutes(1);

    /** How long after the budget a run is stopped. Stopping it any sooner would waste the time that it has had. */
    private static final Duration GRACE = Duration.ofMinutes(2);

    /** The time per target, over all shards, from which a campaign must meet its {@code Requirements}. */
    private static final Duration LONG_CAMPAIGN = Duration.ofMinutes(20);

    /** The bounds of the overtime, which is a sixth of the budget. */
    private static final Duration MIN_OVERTIME = Duration.ofMinutes(4);

    private static final Duration MAX_OVERTIME = Duration.ofMinutes(10);
    private static final int OVERTIME_DIVISOR = 6;

    private static final int RECENT_RUNS = 8;

    private final CampaignDirectory campaignDirectory;
    private final Duration budget;
    private final long targets;
    private final LongSupplier clock;
    private final long startNanos;
    private final Duration spentBefore;
    private volatile boolean stopped;

    /**
     * Creates the budget of the campaign in a directory.
     *
     * @param targets the number of targets that share it
     * @param startNanos the reading of {@code clock} when this process began to work on the campaign
     */
    public TimeBudget(
            CampaignDirectory campaignDirectory, Duration budget, long targets, LongSupplier clock, long startNanos) {
        this.campaignDirectory = campaignDirectory;
        this.budget = budget;
        this.targets = Math.max(1, targets);
        this.clock = clock;
        this.startNanos = startNanos;
        Duration recorded = timeWithRuns(campaignDirectory.runs());
        // The stored elapsed time may be out of date if the campaign was killed, so use at least the time of its runs.
        this.spentBefore = CampaignShard.read(campaignDirectory.path())
                .map(CampaignShard::spent)
                .filter(spent -> spent.compareTo(recorded) > 0)
                .orElse(recorded);
    }

    /** Returns the time in which at least one of some runs was in progress. */
    public static Duration timeWithRuns(List<CampaignRun> runs) {
        Duration total = Duration.ZERO;
        Instant counted = Instant.MIN;
        for (CampaignRun run :
                runs.stream().sorted(Comparator.comparing(CampaignRun::started)).toList()) {
            Instant end = run.started().plus(run.duration());
            if (end.isAfter(counted)) {
                total = total.plus(Duration.between(Collections.max(List.of(counted, run.started())), end));
                counted = end;
            }
        }
        return total;
    }

    /** Ends the budget early. */
    public void stop() {
        stopped = true;
    }

    public boolean stopped() {
        return stopped;
    }

    public Duration total() {
        return budget;
    }

    Duration perTarget() {
        return budget.dividedBy(targets);
    }

    /** Returns whether a campaign of this many shards is too short to be held to its {@code Requirements}. */
    public boolean isShort(int shards) {
        // Resuming a long campaign with a small budget must not excuse what it has missed.
        Duration length = Collections.max(List.of(budget, spentBefore));
        return length.multipliedBy(shards).dividedBy(targets).compareTo(LONG_CAMPAIGN) < 0;
    }

    /** Returns whether work that starts now and takes this long ends within the budget. */
    boolean fits(Duration work) {
        return !stopped && work.compareTo(left()) <= 0;
    }

    /** Like {@link #fits}, for work without which the campaign would be unknown. It may end a little late. */
    boolean fitsWithOverrun(Duration work) {
        Duration overrun = Collections.min(List.of(MAX_OVERRUN, budget.dividedBy(2)));
        return !stopped && spent().plus(work).compareTo(budget.plus(overrun)) <= 0;
    }

    public String describeElapsed() {
        return Formats.duration(spent().toNanos()) + " of " + Formats.duration(budget.toNanos());
    }

    public Duration spent() {
        return spentBefore.plusNanos(clock.getAsLong() - startNanos);
    }

    public Duration left() {
        Duration spent = spent();
        return spent.compareTo(budget) > 0 ? Duration.ZERO : budget.minus(spent);
    }

    /**
     * Returns whether the remaining budget covers another run and still leaves the time {@code after}.
     */
    public boolean hasTimeForRun(Duration after) {
        return fits(neededForRun().plus(after));
    }

    /** Returns whether a trial may start. A failure of the last run gets some overtime, or it would stay undecided. */
    public boolean allowsTrial() {
        long overtime = Math.max(
                MIN_OVERTIME.toSeconds(), Math.min(MAX_OVERTIME.toSeconds(), budget.toSeconds() / OVERTIME_DIVISOR));
        return !stopped && spent().compareTo(budget.plusSeconds(overtime)) < 0;
    }

    /** Returns whether a trial of a failure that is probably old or new may start, which gets the longest overtime. */
    public boolean allowsDecisiveTrial() {
        return !stopped && spent().compareTo(budget.plus(MAX_OVERTIME)) < 0;
    }

    /** Returns the time to allow for a real-time run, based on the longest recent one that did not hang or die. */
    Duration neededForRun() {
        List<CampaignRun> runs = campaignDirectory.runs();
        Stream<Duration> recent = runs.stream()
                .skip(Math.max(0, runs.size() - RECENT_RUNS))
                .filter(run -> run.verdict() != null && !run.exploration() && !run.endsItself())
                .map(CampaignRun::duration);
        return Stream.concat(recent, Stream.of(MIN_RUN_DURATION))
                .max(Duration::compareTo)
                .orElseThrow()
                .plus(MARGIN);
    }

    /** Returns after how long a run that starts now must be stopped. */
    public Duration untilDeadline() {
        return budget.plus(GRACE).minus(spent());
    }

    Duration averageRunDuration() {
        List<CampaignRun> runs = campaignDirectory.runs();
        return runs.isEmpty()
                ? PlannedRun.expectedDuration(perTarget())
                : runs.stream()
                        .map(CampaignRun::duration)
                        .reduce(Duration.ZERO, Duration::plus)
                        .dividedBy(runs.size());
    }

    public static void pause(Duration time) {
        if (!Polling.sleep(time)) {
            throw new EnvironmentException("interrupted");
        }
    }
}
