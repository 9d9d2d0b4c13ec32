package io.schism.tune.internal;

import static io.schism.api.system.timeouts.Timeouts.format;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.spi.cache.BoundedCache;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Verdict;
import io.schism.simulation.ClusterModel;
import io.schism.simulation.LeaderPauses;
import io.schism.simulation.StallForecast;
import io.schism.simulation.StallTimeline;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.Observations;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import shaded.schism.org.apache.commons.statistics.distribution.GammaDistribution;

/**
 * Evaluates the elections that stalls cause. A stall of unknown frequency must cause none, and the others must stay
 * within the weekly limit. Thread-safe.
 */
final class NeedlessElections {
    private static final Duration DAY = Duration.ofDays(1);
    private static final int DAYS_PER_WEEK = 7;

    private static final double SIGNIFICANCE = 0.01;

    /** The upper bound of the expected number of events, with 99% confidence, in a period that had none. */
    private static final double UNSEEN_EVENTS = -Math.log(SIGNIFICANCE);

    /** No follower waits for this many election timeouts, so a longer stall would show nothing more. */
    private static final int MAX_INJECTED_TIMEOUTS = 3;

    /** Replays take most of the time of a search, and depend neither on the limits nor on the harmless stalls. */
    private static final BoundedCache<Replay, StallForecast.Estimate> DAILY_ELECTIONS = new BoundedCache<>();

    private record Replay(Conditions conditions, Timeouts setting, boolean clients, StallTimeline stalls, long seed) {}

    /** The tolerated pause is the minimum of a sample, so a pause above this share of it gets further trials. */
    private static final double BORDERLINE = 0.8;

    private static final int BORDERLINE_TRIALS = 4_000;
    private static final BoundedCache<BorderlinePause, Long> BORDERLINE_ELECTIONS = new BoundedCache<>();

    private record BorderlinePause(Conditions conditions, Timeouts setting, Duration length, long seed) {}

    private final TunedDeployment deployment;
    private final Conditions conditions;
    private final StallProfile stalls;
    private final long seed;
    private final Map<Forecast, Requirement> predictions = new ConcurrentHashMap<>();

    NeedlessElections(TunedDeployment deployment, long seed) {
        this.deployment = deployment;
        this.seed = seed;
        conditions = deployment.conditions();
        stalls = deployment.stalls();
    }

    /**
     * Trials can refute a predicted pass, and confirm a predicted failure. They are too few to meet every timing, so
     * they cannot turn a predicted failure into a pass.
     */
    Requirement evaluate(Forecast setting, Optional<Measurement> measured) {
        Requirement predicted = predictions.computeIfAbsent(setting, this::predict);
        if (measured.isEmpty() || predicted.onlyReports()) {
            return predicted;
        }
        return withTrials(predicted, measured.get());
    }

    /** Evaluates a system that cannot be simulated. */
    Requirement measuredOnly(Measurement measured) {
        Duration pause = deployment.mandatoryPause();
        Requirement row =
                pause.isZero() ? unchecked("no stall is known") : withTrials(afterPause("", "real time"), measured);
        // Each failed leader may cause one more election when it returns.
        return measured.spuriousElections() <= measured.lost().size()
                ? row
                : row.and(
                        Verdict.UNKNOWN,
                        Formats.count(measured.spuriousElections(), "election") + " occurred without a fault: the"
                                + " timeout is too short for this machine, or the machine is overloaded.");
    }

    /** Aims the longest stalls at the leader, except those for which the limit allows an election. */
    FailoverTrials trials(Forecast setting) {
        Requirement predicted = predictions.computeIfAbsent(setting, this::predict);
        Duration cap = setting.timeouts().election().multipliedBy(MAX_INJECTED_TIMEOUTS);
        Predicate<Duration> injected =
                length -> predicted.verdict() == Verdict.INVALID || length.compareTo(setting.toleratedPause()) <= 0;
        Duration longest =
                stalls.lengths().stream().filter(injected).findFirst().orElse(Duration.ZERO);
        Duration spike = deployment.spikes().stream()
                .map(Spike::longest)
                .filter(length -> conditions.syncsInBackground() || injected.test(length))
                .reduce(Duration.ZERO, Grid::max);
        Duration pause = stalls.disk() ? deployment.pause().orElse(Duration.ZERO) : longest;
        Duration slowSync = stalls.disk() && !longest.equals(pause) ? Grid.max(longest, spike) : spike;
        return new FailoverTrials(
                conditions, setting.timeouts(), deployment.way(), Grid.min(pause, cap), Grid.min(slowSync, cap), seed);
    }

    private Requirement withTrials(Requirement predicted, Measurement real) {
        List<InjectedStall> virtual = real.virtual().map(Measurement::stalls).orElse(List.of());
        List<InjectedStall> all = InjectedStall.totals(
                Stream.concat(real.stalls().stream(), virtual.stream()).toList());
        if (all.isEmpty()) {
            return predicted;
        }
        Requirement row = predicted.withSource(predicted.source() + "; "
                + Formats.count(all.stream().mapToInt(InjectedStall::trials).sum(), "injected stall"));
        if (predicted.verdict() == Verdict.INVALID
                && predicted.source().equals(Requirement.SIMULATED)
                && all.stream().allMatch(stall -> stall.elections() == 0)) {
            return row.undecided("No injected stall caused an election, but the simulation fails: " + row.finding());
        }
        boolean onlyInRealTime = !virtual.isEmpty() && virtual.stream().allMatch(stall -> stall.elections() == 0);
        for (InjectedStall stall : all) {
            if (stall.elections() > 0) {
                row = refute(row, stall, onlyInRealTime);
            }
        }
        return row;
    }

    private Requirement refute(Requirement row, InjectedStall stall, boolean onlyInRealTime) {
        String finding = "A leader's " + stall.describe() + " caused an election in " + stall.elections() + " of "
                + Formats.count(stall.trials(), "trial") + ".";
        if (stall.kind() == InjectedStall.Kind.FSYNC && conditions.syncsInBackground()) {
            return row.and(Verdict.UNKNOWN, finding + " The simulation assumes that it causes none.");
        }
        if (onlyInRealTime) {
            return row.and(Verdict.UNKNOWN, finding + " None was on the virtual clock; repeat on an idle machine.");
        }
        // For a stall with a known frequency, the trials refute the predicted rate, but give no other.
        boolean mandatory = stall.length().compareTo(deployment.mandatoryPause()) <= 0;
        return row.and(mandatory ? Verdict.INVALID : Verdict.UNKNOWN, finding);
    }

    private Requirement predict(Forecast setting) {
        Requirement row = predictFromForecast(setting);
        if (row.verdict() != Verdict.VALID || row.onlyReports()) {
            return row;
        }
        return deployment
                .doubtAbout(setting.timeouts().election())
                .map(row::undecided)
                .orElseGet(() -> unlessBorderline(row, setting));
    }

    /** Returns whether the pause that must cause no election is close to, or above, what a setting tolerates. */
    boolean isBorderline(Forecast setting) {
        return deployment.mandatoryPause().toNanos()
                > BORDERLINE * setting.toleratedPause().toNanos();
    }

    private Requirement unlessBorderline(Requirement row, Forecast setting) {
        Duration pause = deployment.mandatoryPause();
        if (!isBorderline(setting)) {
            return row;
        }
        ClusterModel idle =
                conditions.model(setting.timeouts(), conditions.sync()).withClients(false);
        long elections = BORDERLINE_ELECTIONS.computeIfAbsent(
                new BorderlinePause(conditions, setting.timeouts(), pause, seed),
                any -> Math.round(BORDERLINE_TRIALS * LeaderPauses.elections(idle, pause, BORDERLINE_TRIALS, seed)));
        return elections == 0
                ? row
                : row.and(
                        Verdict.UNKNOWN,
                        "A leader pause of " + format(pause) + " is borderline: it caused an election in " + elections
                                + " of " + Formats.count(BORDERLINE_TRIALS, "simulated trial")
                                + ".");
    }

    private Requirement predictFromForecast(Forecast setting) {
        String tolerates = "tolerates " + format(setting.toleratedPause());
        if (deployment.limits().elections().isEmpty()) {
            return unchecked(tolerates);
        }
        if (stalls.observed().isEmpty()
                && deployment.pause().isEmpty()
                && deployment.spikes().isEmpty()) {
            return unchecked(tolerates).and(Verdict.VALID, "No stall was stated; add your longest with --pause.");
        }
        Duration pause = deployment.mandatoryPause();
        Requirement afterPause = afterPause(tolerates, Requirement.SIMULATED);
        if (pause.compareTo(setting.toleratedPause()) > 0) {
            return afterPause.and(
                    Verdict.INVALID,
                    "A leader pause of " + format(pause) + " can cause an election; pauses up to "
                            + format(setting.toleratedPause()) + " cause none (simulated).");
        }
        // Without a stated pause, only the data rules out longer stalls.
        boolean restsOnData = !stalls.observed().isEmpty() && deployment.pause().isEmpty();
        if (stalls.longest().compareTo(setting.toleratedPause()) <= 0) {
            if (restsOnData) {
                return noneInTheData(", or state your longest stall with --pause.");
            }
            return stalls.hasRates() || pause.isZero() ? weekly(0, 0, 0, Requirement.SIMULATED) : afterPause;
        }
        ClusterModel model =
                conditions.model(setting.timeouts(), conditions.sync()).withClients(stalls.disk());
        StallTimeline timeline = stalls.timeline().orElseThrow().longerThan(setting.toleratedPause());

        StallForecast.Estimate daily = DAILY_ELECTIONS.computeIfAbsent(
                new Replay(conditions, setting.timeouts(), stalls.disk(), timeline, seed),
                any -> StallForecast.meanElections(model, timeline.withAnyLeader(), DAY, seed));
        Requirement simulated = weekly(daily.mean(), daily.low(), daily.high(), Requirement.SIMULATED);
        if (simulated.verdict() != Verdict.VALID && survivedEveryStall(setting, model, timeline)) {
            return survived(simulated);
        }
        if (deployment.spikes().stream().allMatch(spike -> spike.longest().compareTo(setting.toleratedPause()) <= 0)) {
            simulated = unlessChance(simulated, daily.mean(), stalls.countLongerThan(setting.toleratedPause()));
        }
        if (simulated.verdict() == Verdict.VALID && restsOnData) {
            Requirement unseen = noneInTheData(".");
            simulated = daily.mean() == 0 ? unseen : simulated.orWorse(unseen);
        }
        long seen = stalls.observed().elections(ClusterLogs.Cause.STALL).stream()
                .filter(election -> wouldRecur(election, setting))
                .count();
        if (seen == 0) {
            return simulated;
        }
        // The elections come from the logs, which may cover far less time than the metrics.
        long seconds = Math.max(1, stalls.observed().logs().orElseThrow().span().toSeconds());
        double observed = (double) seen * DAY.toSeconds() / seconds;
        return simulated.orWorse(unlessChance(weekly(observed, observed, observed, "observed"), observed, seen));
    }

    /**
     * Returns whether an election in the logs counts against a setting. The simulation misses those that follow a stall
     * of all members, so a longer timeout must then tolerate the stall.
     */
    private boolean wouldRecur(ClusterLogs.Election election, Forecast setting) {
        return setting.timeouts().election().compareTo(deployment.current().election()) <= 0
                || (stalls.observed().hasSharedStalls()
                        && election.stall().orElseThrow().length().compareTo(setting.toleratedPause()) > 0);
    }

    /**
     * Withdraws a failure if its daily rate is scaled from so few stalls that, by the 99% confidence bound of a Poisson
     * count, the true rate may be within the limit.
     */
    private Requirement unlessChance(Requirement row, double daily, long events) {
        if (row.verdict() != Verdict.INVALID || events == 0) {
            return row;
        }
        double least = GammaDistribution.of((double) events, daily / events).inverseCumulativeProbability(SIGNIFICANCE);
        if (least * DAYS_PER_WEEK > deployment.limits().elections().orElseThrow()) {
            return row;
        }
        return new Requirement(
                row.name(),
                row.limit(),
                "",
                "at least " + number(least * DAYS_PER_WEEK),
                row.source(),
                Verdict.UNKNOWN,
                "The data has only " + Formats.count(events, "stall")
                        + " that can cause an election, too few for a weekly rate."
                        + " Collect more data, or state the longest stall that must be tolerated with --pause.");
    }

    /**
     * Returns whether the cluster had all these stalls with this very setting, no member saw an election, and the
     * simulation agrees that this can happen. That is too weak for a limit below the default.
     */
    private boolean survivedEveryStall(Forecast setting, ClusterModel model, StallTimeline timeline) {
        Observations observed = stalls.observed();
        return setting.timeouts().equals(deployment.current())
                && deployment.limits().elections().orElseThrow() >= TunedDeployment.Limits.DEFAULT_ELECTIONS
                && observed.showsStableLeader(conditions.nodes())
                && !observed.hasSharedStalls()
                // Metrics do not show whether the slow member ever led.
                && (stalls.slowNode().isEmpty() || timeline.undated().isEmpty())
                && (conditions.syncsInBackground()
                        || deployment.spikes().stream()
                                .allMatch(spike -> spike.longest().compareTo(setting.toleratedPause()) <= 0))
                && StallForecast.of(model, timeline.withObservedLeaders(), Duration.ZERO, observed.span(), seed)
                                .elections()
                                .low()
                        == 0;
    }

    /** Surviving the stalls can be luck, so it overrules the simulation only if the data shows the weekly limit. */
    private Requirement survived(Requirement simulated) {
        Requirement observed = weekly(0, 0, unseenPerDay(), "observed");
        return observed.verdict() == Verdict.VALID
                ? observed
                : tooShort(
                        observed,
                        ". The cluster had none, but the simulation predicts " + simulated.value()
                                + " per week from its stalls.");
    }

    /**
     * Evaluates a setting with which the stalls in the data cause no election. If the data is too short to show the
     * weekly limit, a stated limit is unknown, and the default one gives way to a claim about the observed time alone.
     *
     * @param alternative ends the sentence that asks for more data
     */
    private Requirement noneInTheData(String alternative) {
        Requirement row = weekly(0, 0, unseenPerDay(), Requirement.SIMULATED);
        if (row.verdict() == Verdict.VALID) {
            return row;
        }
        if (!deployment.limits().electionsStated()) {
            // A query for seven days returns slightly less.
            boolean coversAWeek = stalls.observed().span().plusHours(12).toDays() >= DAYS_PER_WEEK;
            return new Requirement(
                    Requirement.ELECTIONS,
                    "0 in the data",
                    "0",
                    row.interval() + " per week",
                    row.source() + (coversAWeek ? "" : "; too short for a weekly rate"),
                    Verdict.VALID,
                    "");
        }
        return tooShort(row, alternative);
    }

    /** Returns the highest daily rate of an event that the data could have missed. */
    private double unseenPerDay() {
        return UNSEEN_EVENTS
                * DAY.toSeconds()
                / Math.max(1, stalls.observed().span().toSeconds());
    }

    private Requirement tooShort(Requirement row, String ending) {
        double limit = deployment.limits().elections().orElseThrow();
        String remedy = limit == 0
                ? "Raise --max-elections"
                : "Collect " + Formats.count((long) Math.ceil(UNSEEN_EVENTS * DAYS_PER_WEEK / limit), "day");
        return new Requirement(
                row.name(),
                row.limit(),
                row.value(),
                row.interval(),
                row.source(),
                Verdict.UNKNOWN,
                "The data is too short to show that needless elections stay within " + row.limit() + ". " + remedy
                        + ending);
    }

    /** Compares a daily rate and its bounds with the weekly limit. */
    private Requirement weekly(double daily, double low, double high, String source) {
        double limit = deployment.limits().elections().orElseThrow();
        String most = number(limit) + " per week";
        String value = number(daily * DAYS_PER_WEEK);
        String interval = low == high ? "" : number(low * DAYS_PER_WEEK) + " to " + number(high * DAYS_PER_WEEK);
        Requirement row = new Requirement(Requirement.ELECTIONS, most, value, interval, source, Verdict.VALID, "");
        if (low * DAYS_PER_WEEK > limit) {
            return row.and(
                    Verdict.INVALID,
                    "Stalls cause " + value + " elections per week; the limit is " + number(limit) + ".");
        }
        return high * DAYS_PER_WEEK <= limit
                ? row
                : row.and(
                        Verdict.UNKNOWN,
                        "Stalls cause " + interval + " elections per week, so they may exceed the limit of "
                                + number(limit) + ".");
    }

    private Requirement afterPause(String value, String source) {
        String limit = "0 after " + format(deployment.mandatoryPause());
        return new Requirement(Requirement.ELECTIONS, limit, value, "", source, Verdict.VALID, "");
    }

    private Requirement unchecked(String value) {
        return new Requirement(
                Requirement.ELECTIONS,
                "",
                value,
                "",
                conditions.isPlugin() ? "" : Requirement.SIMULATED,
                Verdict.VALID,
                "");
    }

    private static String number(double value) {
        return new BigDecimal(value, new MathContext(3)).stripTrailingZeros().toPlainString();
    }
}
