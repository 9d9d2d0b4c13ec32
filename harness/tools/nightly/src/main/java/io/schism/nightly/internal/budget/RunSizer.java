package io.schism.nightly.internal.budget;

import io.schism.nemesis.spi.run.Rehearsal;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.PlannedRun;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Purpose;
import io.schism.results.spi.spec.TestKey;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the time limit of each planned run, so that it can finish within the budget. Most of a short budget goes to a
 * few long runs in real time, unless the user has changed the build: then the first search gets it. Thread-safe.
 */
public final class RunSizer {
    /** The time for the setup, the final phase and the checks of a real-time run, until its target has had one. */
    private static final Duration TEST_OVERHEAD = Duration.ofSeconds(25);

    /** The same for a search, and the least that is assumed for any run. */
    private static final Duration MIN_OVERHEAD = Duration.ofSeconds(10);

    private static final Duration SHORTEST_TEST = PlannedRun.RANDOM_TIME_LIMIT.plus(TEST_OVERHEAD);

    /** The share of a target's budget for its first search. */
    private static final int FIRST_SEARCH_PERCENT = 10;

    /** The same if there is a change to examine, for which a search finds the most per second. */
    private static final int FIRST_COMPARISON_PERCENT = 75;

    /** The time that a run of incidents usually takes, until one has been measured. */
    private static final Duration USUAL_INCIDENTS = Duration.ofMinutes(1);

    private static final Duration MIN_FIRST_SEARCH = Duration.ofSeconds(20);
    private static final Duration MAX_FIRST_SEARCH = Duration.ofMinutes(5);

    /** The budget per target from which the searches of a survey can afford to shrink what they find. */
    private static final Duration BUDGET_FOR_LONG_SHRINKING =
            MAX_FIRST_SEARCH.multipliedBy(2).plusMinutes(2);

    private static final int RECENT_RUNS = 4;

    private final TimeBudget time;
    private final List<CampaignTarget> targets;

    public RunSizer(TimeBudget time, List<CampaignTarget> targets) {
        this.time = time;
        this.targets = targets.stream().filter(CampaignTarget::usable).toList();
    }

    /**
     * Returns a run with the time limit that it gets; empty if it could not finish.
     *
     * @param runs the runs of the campaign so far
     */
    public Optional<PlannedRun> fit(PlannedRun planned, List<CampaignRun> runs) {
        if (planned.incidents()) {
            return Optional.of(planned).filter(_ -> allowsIncidents(1));
        }
        if (planned.rehearsal()) {
            return Optional.of(hasTimeForRollback(planned, runs) ? planned : planned.withoutRollback())
                    .filter(_ -> allowsRehearsal(planned, runs));
        }
        boolean shrinksLong = planned.exploration()
                && time.perTarget().compareTo(BUDGET_FOR_LONG_SHRINKING) >= 0
                && CampaignTarget.named(planned.target(), targets)
                        .filter(CampaignTarget::unchanged)
                        .isPresent();
        return withTimeLimit(planned, runs)
                .map(sized -> shrinksLong && time.fits(sized.timeLimit().multipliedBy(2))
                        ? sized.withLongShrinking()
                        : sized);
    }

    /** Returns whether some runs of incidents could finish, if their clusters were as quick as any. */
    public boolean allowsIncidents(int runs) {
        return time.fitsWithOverrun(SHORTEST_TEST.multipliedBy(runs));
    }

    /** Says which budget would have left time for some more runs of incidents. */
    public String adviceForIncidents(int missing, List<CampaignRun> runs) {
        Duration each = runs.stream()
                .filter(CampaignRun::incidents)
                .map(CampaignRun::duration)
                .max(Duration::compareTo)
                .orElse(USUAL_INCIDENTS);
        long needed = wholeMinutes(time.spent()) + wholeMinutes(each) * missing;
        return "the ordinary incidents need about " + wholeMinutes(each) + " min per target; use --budget "
                + Math.max(needed, time.total().toMinutes() + 1) + "m";
    }

    private static long wholeMinutes(Duration duration) {
        return Math.ceilDiv(duration.toMillis(), Duration.ofMinutes(1).toMillis());
    }

    /**
     * A rehearsal takes as long as its cluster needs, which only the last one can tell. One that the answer still lacks
     * starts whenever budget is left.
     */
    private boolean allowsRehearsal(PlannedRun planned, List<CampaignRun> runs) {
        return plannedOn(planned.target(), runs).reversed().stream()
                .filter(run -> run.request().faults().equals(planned.faults()) && !run.inconclusive())
                .findFirst()
                .map(last -> time.fits(last.duration()))
                .orElseGet(() -> time.fits(Duration.ZERO) && !time.left().isZero());
    }

    /** Go needs the rollback only without faults. Those can double the time that the first rehearsal has taken. */
    private boolean hasTimeForRollback(PlannedRun planned, List<CampaignRun> runs) {
        return planned.faults().contains(Rehearsal.WITHOUT_FAULTS.id())
                || plannedOn(planned.target(), runs).stream()
                        .filter(run -> run.request().faults().contains(Rehearsal.WITHOUT_FAULTS.id()))
                        .allMatch(quiet -> time.fits(quiet.duration().multipliedBy(2)));
    }

    private Optional<PlannedRun> withTimeLimit(PlannedRun planned, List<CampaignRun> runs) {
        boolean first = plannedOn(planned.target(), runs).isEmpty();
        if (first && planned.exploration()) {
            return CampaignTarget.named(planned.target(), targets)
                    .map(target -> planned.withTimeLimit(firstSearchLimit(target, runs)))
                    .filter(search -> time.fits(expectedDuration(search, runs)));
        }

        Duration available = (first ? shareOfWaitingTarget(runs, false) : time.left()).minus(overhead(planned, runs));
        PlannedRun sized = planned.withTimeLimit(clamp(
                available,
                planned.timeLimit(),
                planned.lengthenedFor(time.perTarget()).timeLimit()));
        // Any time beyond the planned limit was available, so only that limit can be too long.
        Duration needed = expectedDuration(planned, runs);
        boolean fits = first ? time.fitsWithOverrun(needed) : time.fits(needed);
        return fits ? Optional.of(sized) : Optional.empty();
    }

    /** Returns whether an inconclusive run can be repeated in full. A shorter retry could pass by testing less. */
    public boolean allowsRetry(PlannedRun attempted, List<CampaignRun> runs) {
        if (attempted.incidents()) {
            return allowsIncidents(1);
        }
        if (attempted.rehearsal()) {
            return allowsRehearsal(attempted, runs);
        }
        return time.fitsWithOverrun(
                attempted.test().has(TestKey.TIME_LIMIT) ? expectedDuration(attempted, runs) : time.neededForRun());
    }

    /** Estimates how many more runs the budget allows. */
    public long estimateRuns(List<CampaignRun> runs) {
        if (!time.hasTimeForRun(Duration.ZERO)) {
            return 0;
        }
        long count = 0;
        Duration rest = time.left();
        for (CampaignTarget target : targets) {
            if (plannedOn(target.name(), runs).isEmpty() && rest.isPositive()) {
                count++;
                rest = rest.minus(SHORTEST_TEST);
            }
        }
        for (CampaignTarget target : targets) {
            if (awaitsSearch(target, runs) && rest.compareTo(MIN_FIRST_SEARCH.plus(MIN_OVERHEAD)) >= 0) {
                count++;
                rest = rest.minus(firstSearchLimit(target, runs)).minus(MIN_OVERHEAD);
            }
        }
        return Math.max(1, count + Math.max(0, rest.dividedBy(time.averageRunDuration())));
    }

    private Duration firstSearchLimit(CampaignTarget target, List<CampaignRun> runs) {
        boolean changed = target.builds().hasReference() && !target.unchanged();
        Duration wanted = time.perTarget()
                .multipliedBy(changed ? FIRST_COMPARISON_PERCENT : FIRST_SEARCH_PERCENT)
                .dividedBy(100);
        Duration available = shareOfWaitingTarget(runs, true).minus(MIN_OVERHEAD);
        return clamp(Collections.min(List.of(wanted, available)), MIN_FIRST_SEARCH, MAX_FIRST_SEARCH);
    }

    /** Divides the remaining time among the targets that lack a real-time run or, if that counts, a search. */
    private Duration shareOfWaitingTarget(List<CampaignRun> runs, boolean countsSearches) {
        long waiting = targets.stream()
                .filter(target ->
                        plannedOn(target.name(), runs).isEmpty() || (countsSearches && awaitsSearch(target, runs)))
                .count();
        return time.left().dividedBy(Math.max(1, waiting));
    }

    private static boolean awaitsSearch(CampaignTarget target, List<CampaignRun> runs) {
        return target.explores() && plannedOn(target.exploredAs(), runs).isEmpty();
    }

    private static Duration expectedDuration(PlannedRun planned, List<CampaignRun> runs) {
        return planned.timeLimit().plus(overhead(planned, runs));
    }

    /**
     * Returns the most by which a recent run on the same target has outlasted its time limit, unless it hung or died.
     */
    private static Duration overhead(PlannedRun planned, List<CampaignRun> runs) {
        List<CampaignRun> own = plannedOn(planned.target(), runs);
        return own.stream()
                .skip(Math.max(0, own.size() - RECENT_RUNS))
                .filter(run -> run.verdict() != null && !run.endsItself())
                .flatMap(run -> run.request().test().find(TestKey.TIME_LIMIT).map(run.duration()::minus).stream())
                .max(Duration::compareTo)
                .map(longest -> Collections.max(List.of(longest, MIN_OVERHEAD)))
                .orElse(planned.exploration() ? MIN_OVERHEAD : TEST_OVERHEAD);
    }

    private static List<CampaignRun> plannedOn(String target, List<CampaignRun> runs) {
        return runs.stream()
                .filter(run ->
                        run.purpose() instanceof Purpose.Planned && run.target().equals(target))
                .toList();
    }

    private static Duration clamp(Duration value, Duration least, Duration most) {
        return Collections.max(List.of(least, Collections.min(List.of(value, most))));
    }
}
