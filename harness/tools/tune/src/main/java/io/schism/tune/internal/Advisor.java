package io.schism.tune.internal;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.simulation.ClusterModel;
import io.schism.simulation.FailoverStatistics;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.simulation.StallForecast;
import io.schism.simulation.StallTimeline;
import io.schism.tune.internal.Advice.Reason;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.Observations;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Searches for a setting that the {@link Evaluator} passes. The requirements alone decide between KEEP, CHANGE and FIX,
 * and the {@link SearchPreferences} only choose among the settings that meet them. A change has to be rolled out to
 * every member, so a current setting that passes stays, unless a safe one fails over much faster. Deterministic for a
 * given seed, and thread-safe.
 */
public final class Advisor {
    /** Without a stated limit, a failover is long if it outlasts the lease of Kubernetes controllers. */
    private static final Duration LONG_OUTAGE = Duration.ofSeconds(15);

    /** Fewer events per day than this are rare. */
    public static final double NEGLIGIBLE_ELECTIONS = 1 / 7.0;
    /** A faster setting is worth a change if its median failover time is at most this fraction of the current one. */
    private static final double WORTHWHILE_FAILOVER = 2 / 3.0;

    private static final int MAX_OPTIONS = 6;
    private static final int FAILOVERS = 300;

    private final Conditions conditions;
    private final Evaluator evaluator;
    private final TunedDeployment deployment;
    private final SearchPreferences preferences;
    private final Map<Timeouts, Measurement> measured;
    private final Way way;
    private final Duration disk;
    private final long seed;

    /** Creates an advisor that has no measurements. */
    public Advisor(Evaluator evaluator, SearchPreferences preferences) {
        this(evaluator, preferences, Map.of());
    }

    private Advisor(Evaluator evaluator, SearchPreferences preferences, Map<Timeouts, Measurement> measured) {
        this.evaluator = evaluator;
        this.preferences = preferences;
        this.measured = Map.copyOf(measured);
        deployment = evaluator.deployment();
        conditions = deployment.conditions();
        // The timeouts hardly matter for a graceful shutdown, so settings are then ranked by a crash.
        way = deployment.way() == Way.TERMINATE ? Way.KILL : deployment.way();
        disk = conditions.sync();
        seed = evaluator.seed();
    }

    /** Returns an advisor that evaluates these settings with their measurements. */
    Advisor with(Map<Timeouts, Measurement> measurements) {
        return new Advisor(evaluator, preferences, measurements);
    }

    public Evaluator evaluator() {
        return evaluator;
    }

    public SearchPreferences preferences() {
        return preferences;
    }

    /** Returns the p90 failover time that a new setting exceeds only if no other meets the requirements. */
    public Duration maxOutage() {
        return deployment.limits().failover().orElse(LONG_OUTAGE);
    }

    /**
     * Simulates the candidate settings and decides.
     *
     * @throws UsageException if the system rejects the current setting
     */
    public Advice advise() {
        Forecast current = simulate(deployment.current());
        Grid grid = new Grid(preferences.candidates(deployment).parallelStream()
                .map(this::simulate)
                .toList());
        return expectedVerdict(current) == Verdict.INVALID ? replace(current, grid) : keepOrShorten(current, grid);
    }

    private Evaluation evaluate(Forecast setting) {
        return evaluator.evaluate(
                setting.timeouts(), Optional.ofNullable(measured.get(setting.timeouts())), Optional.empty());
    }

    /** Returns the verdict that guides the search: that of the simulation, if a measurement was inconclusive. */
    private Verdict expectedVerdict(Forecast setting) {
        Verdict verdict = evaluate(setting).verdict();
        return verdict == Verdict.UNKNOWN
                ? evaluator.evaluate(setting.timeouts()).verdict()
                : verdict;
    }

    private Advice keepOrShorten(Forecast current, Grid grid) {
        Duration stall = deployment.stalls().longest();
        if (current.toleratedPause().compareTo(stall) < 0) {
            return advice(Reason.RARE_ELECTIONS, current, current, stall, grid);
        }
        Grid faster = grid.filter(each -> isMuchFaster(each, current) && expectedVerdict(each) == Verdict.VALID);
        Duration required = preferences.required(deployment, stall);
        Optional<Forecast> best = faster.filter(this::needsNoAssumption).best(required);
        if (best.isEmpty()) {
            Reason reason = faster.best(required).isPresent() ? Reason.TOO_LITTLE_TO_SHORTEN : Reason.TOLERATES_STALLS;
            return advice(reason, current, current, stall, grid);
        }
        Measurement before = measured.get(current.timeouts());
        Measurement after = measured.get(best.get().timeouts());
        if (before == null || after == null || after.isSignificantlyFasterThan(before)) {
            return advice(Reason.FASTER_FAILOVER, current, best.get(), stall, grid);
        }
        if (before.isComparable() && after.isComparable()) {
            return advice(Reason.GAIN_NOT_CONFIRMED, current, current, stall, grid);
        }
        return advice(Reason.NOT_COMPARED, current, current, stall, grid)
                .withOpenComparison(Requirement.ofOpenComparison(
                        conditions.describe(current.timeouts()),
                        before,
                        conditions.describe(best.get().timeouts()),
                        after));
    }

    /** Returns whether a setting fails over so much faster than another that it is worth a change. */
    public static boolean isMuchFaster(Forecast setting, Forecast other) {
        return isMuchFaster(setting.median(), other.median()) && setting.p90().compareTo(other.p90()) <= 0;
    }

    static boolean isMuchFaster(Duration median, Duration other) {
        return median.toNanos() <= other.toNanos() * WORTHWHILE_FAILOVER;
    }

    private boolean needsNoAssumption(Forecast setting) {
        return deployment.needsNoAssumption(setting.timeouts().election());
    }

    /** Chooses among the settings that pass, or else among those that a measurement may show to pass. */
    private Advice replace(Forecast current, Grid grid) {
        Grid possible = grid.filter(each -> expectedVerdict(each) != Verdict.INVALID
                && deployment.doubtAbout(each.timeouts().election()).isEmpty());
        if (possible.settings().isEmpty()) {
            return fix(current, grid);
        }
        Grid passing =
                possible.prefer(each -> expectedVerdict(each) == Verdict.VALID).prefer(this::needsNoAssumption);
        Forecast fastest = passing.best(Duration.ZERO).orElseThrow();
        Grid candidates = passing.filter(each -> each.equals(fastest) || isFastEnough(each));
        // Failing over beats waiting for a stall that outlasts a failover, so only the other objective provides for
        // one.
        Duration stall = longestStallWithin(
                preferences.objective() == SearchPreferences.Objective.DOWNTIME
                        ? fastest.median()
                        : candidates.longestToleratedPause());
        // If the limits force a shorter timeout although the stalls are not known, shorten it as little as possible.
        Duration wanted = needsNoAssumption(fastest)
                ? Grid.min(preferences.required(deployment, stall), candidates.longestToleratedPause())
                : candidates.longestToleratedPause();
        Forecast proposed = easiestToRollOut(candidates, wanted);
        Reason reason = current.works() && proposed.toleratedPause().compareTo(current.toleratedPause()) < 0
                ? Reason.FASTER_FAILOVER
                : Reason.FEWER_ELECTIONS;
        return advice(reason, current, proposed, stall, grid);
    }

    private Advice fix(Forecast current, Grid grid) {
        Duration longest = deployment.stalls().longest();
        if (!evaluate(current).unmet().equals(List.of(Requirement.ELECTIONS))) {
            return advice(Reason.LIMITS_UNMET, current, current, longest, grid);
        }
        Duration tolerable = longestStallWithin(grid.filter(this::isFastEnough).longestToleratedPause());
        return advice(Reason.STALLS_TOO_LONG, current, current, tolerable.isZero() ? longest : tolerable, grid);
    }

    private boolean isFastEnough(Forecast setting) {
        return setting.p90().compareTo(maxOutage()) <= 0;
    }

    private Duration longestStallWithin(Duration limit) {
        return deployment.stalls().lengths().stream()
                .filter(stall -> stall.compareTo(limit) <= 0)
                .reduce(Duration.ZERO, Grid::max);
    }

    /** Returns whether this many events in a period are fewer than one per week. */
    public static boolean isRare(long events, Duration period) {
        return events < period.toDays() * NEGLIGIBLE_ELECTIONS;
    }

    private static StallForecast.Estimate widen(StallForecast.Estimate estimate, double upwards) {
        return new StallForecast.Estimate(estimate.mean(), estimate.low(), estimate.high() + upwards);
    }

    /** Forecasts the effect of the stalls, and adds a failover for each expected failure of the leader. */
    private Advice.Option option(Forecast setting) {
        StallProfile stalls = deployment.stalls();
        double failovers = stalls.failoverSeconds(deployment.current(), setting);
        // Any setting may or may not prevent the elections whose cause is unknown.
        double unexplained = deployment.pause().isPresent()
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
     * Returns the fastest setting that tolerates the pause. Prefers one whose heartbeats are frequent enough for
     * members that still have the current timeout.
     */
    private Forecast easiestToRollOut(Grid candidates, Duration pause) {
        Forecast fastest = candidates.best(pause).orElseThrow();
        return candidates
                .filter(each -> canFollow(deployment.current(), each.timeouts())
                        && each.timeouts().election().equals(fastest.timeouts().election()))
                .best(pause)
                .orElse(fastest);
    }

    private boolean hasFewChoices(Grid grid) {
        return !preferences.choices().isEmpty() || grid.settings().size() <= MAX_OPTIONS;
    }

    /** Returns whether a follower gets two heartbeats per election timeout from a leader with another setting. */
    public static boolean canFollow(Timeouts follower, Timeouts leader) {
        return leader.heartbeat().compareTo(follower.election().dividedBy(2)) <= 0;
    }

    private Advice advice(Reason reason, Forecast current, Forecast proposed, Duration stall, Grid grid) {
        Map<Timeouts, Evaluation> evaluations =
                grid.settings().parallelStream().collect(Collectors.toMap(Forecast::timeouts, this::evaluate));
        return new Advice(reason, current, proposed, stall, grid, evaluations, Optional.empty());
    }

    /**
     * Replays the stalls with the settings that are worth comparing, and returns them by ascending election timeout.
     */
    public List<Advice.Option> options(Advice advice) {
        Forecast current = advice.current();
        Forecast proposed = advice.proposed();
        Duration stall = advice.stall();
        Grid grid = advice.grid();
        Map<Duration, Forecast> shown = new TreeMap<>();
        // Show the settings that tolerate half, once, twice … the stall, as far as they were simulated.
        Duration pause = Grid.max(stall, SearchPreferences.UNSEEN_STALL).dividedBy(2);
        for (int i = 2; i < MAX_OPTIONS; i++, pause = pause.multipliedBy(2)) {
            grid.best(pause).ifPresent(each -> shown.put(each.timeouts().election(), each));
        }
        for (Duration less = Grid.max(stall, SearchPreferences.UNSEEN_STALL);
                shown.size() < 3 && less.toMillis() > 0;
                less = less.dividedBy(2)) {
            grid.best(less).ifPresent(each -> shown.putIfAbsent(each.timeouts().election(), each));
        }
        shown.put(current.timeouts().election(), current);
        shown.put(proposed.timeouts().election(), proposed);
        return Stream.concat(Stream.of(current), (hasFewChoices(grid) ? grid.settings() : shown.values()).stream())
                .distinct()
                .sorted(Comparator.comparing(each -> each.timeouts().election()))
                .parallel()
                .map(this::option)
                .toList();
    }

    /**
     * Names the next longer timeout that passes in the simulation, if stalls keep a setting from passing. If none does,
     * names the next that tolerates the stalls, and what stands against it.
     */
    public Evaluation withLongerTimeout(Evaluation evaluation) {
        if (!evaluator.needsLongerTimeout(evaluation)) {
            return evaluation;
        }
        Timeouts setting = evaluation.setting();
        Duration tolerated = simulate(setting).toleratedPause();
        SearchPreferences any = new SearchPreferences(
                SearchPreferences.DEFAULT_MARGIN, preferences.objective(), List.of(), preferences.profile());
        Supplier<Stream<Evaluation>> tolerant = () -> any.candidates(deployment).stream()
                .filter(each -> each.election().compareTo(setting.election()) > 0)
                .filter(each -> evaluator.obstacle(each).isEmpty())
                .sorted(Comparator.comparing(Timeouts::election)
                        .thenComparing(each ->
                                each.heartbeat().minus(setting.heartbeat()).abs()))
                .filter(each -> simulate(each).toleratedPause().compareTo(tolerated) > 0)
                .map(evaluator::evaluate)
                .filter(each -> each.verdictOn(Requirement.ELECTIONS) == Verdict.VALID);
        String hint = tolerant.get()
                .filter(each -> each.verdict() == Verdict.VALID)
                .findFirst()
                .or(() -> tolerant.get().findFirst())
                .map(longer -> {
                    String name = conditions.describe(longer.setting());
                    return "Use a longer timeout, such as " + name + ", which "
                            + Drawback.of(name, longer)
                                    .map(found -> "tolerates the stalls in the simulation; but " + found.clause())
                                    .orElse("meets every requirement in the simulation")
                            + ".";
                })
                .orElse("No longer timeout is known to tolerate the stalls.");
        return evaluation.withHint(Requirement.ELECTIONS, hint);
    }

    /** Simulates the failovers and the pause tolerance of one setting. */
    private Forecast simulate(Timeouts timeouts) {
        return Forecast.of(conditions, timeouts, way, disk, seed);
    }

    /**
     * Returns what the observed stalls cause with the current setting if each meets the leader that it really met;
     * empty if their frequency is unknown. Stated spikes are left out, because they cannot explain what happened.
     */
    public Optional<StallForecast> replayObserved() {
        Observations observed = deployment.stalls().observed();
        return StallProfile.observed(observed, conditions.nodes(), deployment.pause())
                .timeline()
                .map(timeline -> replay(timeline.withObservedLeaders(), deployment.current(), observed.span()));
    }

    private StallForecast replay(StallTimeline timeline, Timeouts timeouts, Duration period) {
        ClusterModel model = conditions.model(timeouts, disk);
        Duration recovery = FailoverStatistics.simulate(model, Way.PAUSE, FAILOVERS, seed)
                .recovery()
                .mean();
        // An fsync stalls a leader only while clients write. Other stalls are simulated for the worse, idle case.
        return StallForecast.of(model.withClients(deployment.stalls().disk()), timeline, recovery, period, seed);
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
