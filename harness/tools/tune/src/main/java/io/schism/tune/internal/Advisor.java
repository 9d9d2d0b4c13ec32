package io.schism.tune.internal;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.UsageException;
import io.schism.simulation.ClusterModel;
import io.schism.simulation.FailoverStatistics;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.simulation.StallForecast;
import io.schism.simulation.StallTimeline;
import io.schism.tune.internal.Advice.Reason;
import io.schism.tune.internal.observation.ClusterLogs;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides by simulation whether the timeouts should change. A change has to be rolled out to every member, so the
 * current setting stays unless stalls trigger elections with it, or a safe setting fails over much faster. A longer
 * timeout must not add to the time in which writes are blocked. Deterministic for a given seed, and thread-safe.
 */
public final class Advisor {
    private static final Duration DAY = Duration.ofDays(1);
    /** Fewer elections per day than this do not justify a change. */
    public static final double NEGLIGIBLE_ELECTIONS = 1 / 7.0;
    /** A faster setting is worth a change if its median failover time is at most this fraction of the current one. */
    private static final double WORTHWHILE_FAILOVER = 2 / 3.0;
    /** A setting that does not tolerate all stalls is proposed if at most this fraction of the elections remains. */
    private static final double REMAINING_ELECTIONS = 0.25;

    /** Two downtimes count as equal if they differ by less than this factor. */
    private static final double EQUAL_DOWNTIME = 1.02;

    private static final int MAX_OPTIONS = 6;
    private static final int FAILOVERS = 300;

    private final Conditions conditions;
    private final Goals goals;
    private final Way way;
    private final Duration disk;
    private final long seed;

    /**
     * Creates an advisor.
     *
     * @param way the leader failure for which failover times are compared. A graceful shutdown is replaced by a crash,
     *     because the timeouts hardly matter for it.
     * @param disk the mean latency of an ordinary fsync
     */
    public Advisor(Conditions conditions, Goals goals, Way way, Duration disk, long seed) {
        this.conditions = conditions;
        this.goals = goals;
        this.way = way == Way.TERMINATE ? Way.KILL : way;
        this.disk = disk;
        this.seed = seed;
    }

    /**
     * Simulates the candidate settings and decides.
     *
     * @throws UsageException if the system rejects the current setting
     */
    public Advice advise() {
        Forecast current = simulate(goals.current());
        Duration stall = goals.stalls().longest();
        Grid grid = new Grid(
                goals.allowed(Grid.candidates(conditions, goals.required(stall), goals.current())).parallelStream()
                        .map(this::simulate)
                        .toList());
        if (current.works() && current.toleratedPause().compareTo(stall) >= 0) {
            return grid.best(goals.required(stall))
                    .filter(best -> best.median().toNanos() <= current.median().toNanos() * WORTHWHILE_FAILOVER
                            && best.p90().compareTo(current.p90()) <= 0)
                    .map(best -> goals.stalls().isExhaustive(conditions.nodes())
                            ? advice(Reason.FASTER_FAILOVER, current, best, stall, grid)
                            : advice(Reason.TOO_LITTLE_TO_SHORTEN, current, current, stall, grid))
                    .orElseGet(() -> advice(Reason.TOLERATES_STALLS, current, current, stall, grid));
        }
        OptionalDouble elections = dailyElections(current);
        int seen = goals.stalls().observed().elections(ClusterLogs.Cause.STALL).size();
        if (current.works()
                && (seen == 0 || isRare(seen, goals.stalls().observed().span()))
                && elections.orElse(NEGLIGIBLE_ELECTIONS) < NEGLIGIBLE_ELECTIONS) {
            return advice(Reason.RARE_ELECTIONS, current, current, stall, grid);
        }
        Optional<Forecast> safe = acceptable(grid, stall);
        if (safe.isPresent()) {
            return lengthen(Reason.FEWER_ELECTIONS, current, safe.get(), stall, grid);
        }
        for (Duration shorter : goals.stalls().lengths()) {
            Optional<Forecast> partial = acceptable(grid, shorter);
            if (partial.isPresent()) {
                boolean enough = elections.isPresent()
                        && dailyElections(partial.get()).orElseThrow() <= elections.getAsDouble() * REMAINING_ELECTIONS;
                return enough
                        ? lengthen(Reason.FEWER_ELECTIONS_BUT_OUTLIERS, current, partial.get(), shorter, grid)
                        : advice(Reason.STALLS_TOO_LONG, current, current, shorter, grid);
            }
        }
        return advice(Reason.STALLS_TOO_LONG, current, current, stall, grid);
    }

    /** Returns whether this many events in a period are fewer than one per week. */
    public static boolean isRare(long events, Duration period) {
        return events < period.toDays() * NEGLIGIBLE_ELECTIONS;
    }

    /** Advises a longer timeout, unless waiting out the stalls and crashes costs more than failing over does now. */
    private Advice lengthen(Reason reason, Forecast current, Forecast longer, Duration stall, Grid grid) {
        Advice change = advice(reason, current, longer, stall, grid);
        if (goals.objective() == Goals.Objective.ELECTIONS || !current.works()) {
            return change;
        }
        if (goals.stalls().observed().hasSharedStalls() && 2 * downtime(change, longer) >= downtime(change, current)) {
            return new Advice(goals, Reason.SHARED_STALLS, current, longer, stall, change.options(), grid);
        }
        if (downtime(change, longer) > downtime(change, current) * EQUAL_DOWNTIME) {
            return new Advice(goals, Reason.WAITING_COSTS_MORE, current, longer, stall, change.options(), grid);
        }
        boolean gains = downtime(change, longer) * EQUAL_DOWNTIME < downtime(change, current);
        return !gains && goals.stalls().observed().showsStableLeader(conditions.nodes())
                ? new Advice(goals, Reason.NO_ELECTIONS_SEEN, current, current, stall, change.options(), grid)
                : change;
    }

    private static StallForecast.Estimate widen(StallForecast.Estimate estimate, double upwards) {
        return new StallForecast.Estimate(estimate.mean(), estimate.low(), estimate.high() + upwards);
    }

    private static double downtime(Advice advice, Forecast setting) {
        return advice.outlook(setting)
                .map(outlook -> outlook.unavailableSeconds().mean())
                .orElse(0.0);
    }

    /** Forecasts the effect of the stalls, and adds a failover for each expected failure of the leader. */
    private Advice.Option option(Forecast setting) {
        StallProfile stalls = goals.stalls();
        double failovers = stalls.failoverSeconds(goals.current(), setting);
        // Any setting may or may not prevent the elections whose cause is unknown.
        double unexplained = goals.complete()
                ? 0
                : stalls.perHorizon(stalls.observed()
                        .elections(ClusterLogs.Cause.UNEXPLAINED)
                        .size());
        Function<StallTimeline, StallForecast> outlook = timeline -> {
            StallForecast replayed = replay(timeline, setting.timeouts(), stalls.horizon());
            return new StallForecast(
                    widen(replayed.elections(), unexplained),
                    widen(
                            replayed.unavailableSeconds().plus(failovers),
                            unexplained * setting.median().toMillis() / 1e3));
        };
        return new Advice.Option(
                setting,
                stalls.timeline().map(outlook),
                stalls.timeline()
                        .filter(any -> stalls.mayCoincide())
                        .map(StallTimeline::coinciding)
                        .map(outlook));
    }

    /**
     * Returns the fastest setting that tolerates the stall with the margin and within the limit on failover time.
     * Prefers one whose heartbeats are frequent enough for members that still have the current timeout.
     */
    private Optional<Forecast> acceptable(Grid grid, Duration stall) {
        Grid fastEnough = grid.filter(each -> each.p90().compareTo(goals.maxOutage()) <= 0);
        Optional<Forecast> best = fastEnough.best(goals.required(stall));
        return best.map(fastest -> fastEnough
                        .filter(each -> canFollow(goals.current(), each.timeouts())
                                && each.timeouts()
                                        .election()
                                        .equals(fastest.timeouts().election()))
                        .best(goals.required(stall))
                        .orElse(fastest))
                // Among a few given settings, one without the margin is better than none.
                .or(() -> fastEnough.best(stall).filter(any -> hasFewChoices(grid)));
    }

    private boolean hasFewChoices(Grid grid) {
        return !goals.choices().isEmpty() || grid.settings().size() <= MAX_OPTIONS;
    }

    /** Returns whether a follower gets two heartbeats per election timeout from a leader with another setting. */
    public static boolean canFollow(Timeouts follower, Timeouts leader) {
        return leader.heartbeat().compareTo(follower.election().dividedBy(2)) <= 0;
    }

    /** Returns the advice for a decision, with the settings worth comparing. */
    Advice advice(Reason reason, Forecast current, Forecast proposed, Duration stall, Grid grid) {
        Map<Duration, Forecast> shown = new TreeMap<>();
        // Show the settings that tolerate half, once, twice … the stall, as far as they were simulated.
        Duration pause = Grid.max(stall, Goals.ASSUMED_STALL).dividedBy(2);
        for (int i = 2; i < MAX_OPTIONS; i++, pause = pause.multipliedBy(2)) {
            grid.best(pause).ifPresent(each -> shown.put(each.timeouts().election(), each));
        }
        for (Duration less = Grid.max(stall, Goals.ASSUMED_STALL);
                shown.size() < 3 && less.toMillis() > 0;
                less = less.dividedBy(2)) {
            grid.best(less).ifPresent(each -> shown.putIfAbsent(each.timeouts().election(), each));
        }
        shown.put(current.timeouts().election(), current);
        shown.put(proposed.timeouts().election(), proposed);
        List<Advice.Option> options = Stream.concat(
                        Stream.of(current), (hasFewChoices(grid) ? grid.settings() : shown.values()).stream())
                .distinct()
                .sorted(Comparator.comparing(each -> each.timeouts().election()))
                .parallel()
                .map(this::option)
                .toList();
        return new Advice(goals, reason, current, proposed, stall, options, grid);
    }

    /** Simulates the failovers and the pause tolerance of one setting. */
    Forecast simulate(Timeouts timeouts) {
        return Forecast.of(conditions, timeouts, way, disk, seed);
    }

    private OptionalDouble dailyElections(Forecast setting) {
        return goals.stalls().timeline().stream()
                .mapToDouble(timeline -> replay(timeline.withAnyLeader(), setting.timeouts(), DAY)
                        .elections()
                        .mean())
                .findFirst();
    }

    /**
     * Returns what the stalls cause within a period if each meets the leader that it really met; empty if their
     * frequency is unknown.
     */
    public Optional<StallForecast> forecast(Timeouts timeouts, Duration period) {
        return goals.stalls().timeline().map(timeline -> replay(timeline.withObservedLeaders(), timeouts, period));
    }

    private StallForecast replay(StallTimeline timeline, Timeouts timeouts, Duration period) {
        ClusterModel model = conditions.model(timeouts, disk);
        Duration recovery = FailoverStatistics.simulate(model, Way.PAUSE, FAILOVERS, seed)
                .recovery()
                .mean();
        // An fsync stalls a leader only while clients write. Other stalls are simulated for the worse, idle case.
        return StallForecast.of(model.withClients(goals.stalls().disk()), timeline, recovery, period, seed);
    }

    /** Returns the forecast for a leader in each zone; empty if there is only one zone. */
    public Map<String, Forecast> byLeaderZone(Timeouts timeouts) {
        Map<String, Forecast> zones = new LinkedHashMap<>();
        if (!conditions.topology().isUniform()) {
            ClusterModel model = conditions.model(timeouts, disk);
            conditions
                    .topology()
                    .nodesByZone()
                    .forEach((zone, nodes) ->
                            zones.put(zone, Forecast.of(model.withLeaders(nodes), timeouts, way, seed)));
        }
        return zones;
    }
}
