package io.schism.tune.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.InputException;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.Verdict;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.tune.internal.Advice.Decision;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Measures real servers for the {@link Evaluator}: one given setting, or those that the {@link Advisor} chooses. Not
 * thread-safe.
 * An interrupt stops the cluster, and the next search in the same directory resumes.
 */
public final class Tuning {

    private static final int MAX_VIRTUAL_FAILOVERS = 2_000;

    /** Without a limit on their p90, more failovers than this would not affect the verdict. */
    private static final int FEW_VIRTUAL_FAILOVERS = 200;

    /** The part of the remaining budget for the settings that are known to be measured. A rollout may follow. */
    private static final double KNOWN_SHARE = 0.8;

    private static final Duration MIN_ROLLOUT_TIME = Duration.ofSeconds(10);

    private static final String NO_TIME = "no time was left";

    private final Conditions conditions;
    private final Evaluator evaluator;
    private final Way way;
    private final Path outputDirectory;
    private final long seed;
    private final Consumer<String> progress;
    private Deadline end = Deadline.after(Duration.ZERO);
    private boolean virtualClock;
    private final Duration budget;
    private final Map<Timeouts, Measurement> measured = new LinkedHashMap<>();

    /** The pace of the latest trials in real time. */
    private Optional<Pace> pace = Optional.empty();

    /** The fraction of the budget that no measurement has been given. */
    private double unassigned = 1;

    /** The budget with which each measurement that ran out of time would have had enough failovers. */
    private Duration neededBudget = Duration.ZERO;

    /**
     * Creates a search and starts its time budget.
     *
     * @param outputDirectory the directory for node logs; results of an interrupted search in it are reused
     * @param progress receives progress messages
     */
    public Tuning(Evaluator evaluator, Duration budget, Path outputDirectory, Consumer<String> progress) {
        this.evaluator = evaluator;
        this.conditions = evaluator.deployment().conditions();
        this.virtualClock = !conditions.hasOwnCluster(); // it runs only a local program with plain settings
        this.way = evaluator.deployment().way();
        this.outputDirectory = outputDirectory;
        this.seed = evaluator.seed();
        this.progress = progress;
        this.budget = budget;
        this.end = Deadline.after(budget);
    }

    /**
     * Measures and evaluates one setting. It must be {@linkplain Evaluator#isWorthMeasuring worth measuring}.
     *
     * @throws EnvironmentException if a cluster does not start, or the thread is interrupted
     */
    public Recommendation check(Timeouts setting) {
        Optional<SessionCheck> session = evaluator.deployment().leases(setting);
        TunedDeployment.Limits limits = evaluator.deployment().limits();
        if (limits.failover().isPresent() || limits.elections().isPresent()) {
            measure("measuring", setting, session.isPresent() ? 0.5 : 1);
        }
        Optional<KeepAliveClients.Result> leases = session.map(check -> {
            progress.accept("renewing leases" + timeLeftSuffix());
            return new KeepAliveClients(conditions, setting, outputDirectory.resolve("leases"), seed)
                    .measure(way, check.session(), check.pause(), end.remaining());
        });
        return new Recommendation(
                withNeededBudget(evaluator.evaluate(setting, Optional.ofNullable(measured.get(setting)), leases)),
                Optional.empty(),
                List.copyOf(measured.values()));
    }

    /**
     * Measures the current setting, and then the advised one, until the advice rests on a measured setting. A violation
     * of consistency ends the search, because no timeout may cause one.
     *
     * @throws EnvironmentException if a cluster does not start, or the thread is interrupted
     */
    public Recommendation confirm(Advisor advisor) {
        Timeouts current = evaluator.deployment().current();
        Advice advice = advisor.advise();
        Timeouts next = advice.current().works() && evaluator.obstacle(current).isEmpty()
                ? current
                : advice.proposed().timeouts();
        while (!measured.containsKey(next) && evaluator.obstacle(next).isEmpty()) {
            boolean advised = next.equals(advice.proposed().timeouts());
            measure(
                    advised ? "confirming" : "measuring",
                    next,
                    KNOWN_SHARE * (advised ? 1 : shareBeside(next, advice)));
            Optional<Measurement> violation = measured.values().stream()
                    .filter(Measurement::violatesConsistency)
                    .findFirst();
            if (violation.isPresent()) {
                return new Recommendation(
                        evaluator.evaluate(next, violation, Optional.empty()),
                        Optional.empty(),
                        List.copyOf(measured.values()));
            }
            advice = advisor.with(measured).advise();
            next = advice.proposed().timeouts();
        }
        Evaluation evaluation = withNeededBudget(advice.result());
        return new Recommendation(
                rollOut(current, advice)
                        .map(run -> evaluation.with(
                                Evaluator.history(Requirement.ROLLOUT, run.consistency(), run.problem())))
                        .orElse(evaluation),
                Optional.of(advice),
                List.copyOf(measured.values()));
    }

    /** Returns the part of the time that a setting gets before the proposed one. A longer timeout needs more. */
    private double shareBeside(Timeouts setting, Advice advice) {
        double own = Pace.weight(setting.election(), advice.stall());
        return own / (own + Pace.weight(advice.proposed().timeouts().election(), advice.stall()));
    }

    /** Adds the budget that more failovers need to the row that lacks them. */
    private Evaluation withNeededBudget(Evaluation evaluation) {
        return Stream.of(Requirement.FAILOVER, Requirement.COMPARISON)
                .filter(name -> evaluation.verdictOn(name) == Verdict.UNKNOWN && !neededBudget.isZero())
                .findFirst()
                .map(name -> evaluation.withHint(name, Pace.askFor(Grid.max(neededBudget, budget))))
                .orElse(evaluation);
    }

    /** Tests the change to the proposed setting, if there is one, the system supports that, and time is left. */
    private Optional<Measurement> rollOut(Timeouts from, Advice advice) {
        Timeouts to = advice.proposed().timeouts();
        if (advice.decision() != Decision.CHANGE
                || !measured.containsKey(from)
                || !conditions.supportsRollout()
                || conditions.nodes() < 3
                || end.remaining().compareTo(MIN_ROLLOUT_TIME) < 0) {
            return Optional.empty();
        }
        progress.accept("rolling out " + conditions.describe(to) + timeLeftSuffix());
        Measurement rollout =
                new RolloutTrial(conditions, from, to, way, seed).measure(outputDirectory.resolve("rollout"));
        requireNoInterrupt();
        return Optional.of(rollout);
    }

    private void requireNoInterrupt() {
        if (Thread.currentThread().isInterrupted()) {
            throw new EnvironmentException("interrupted; run the same command to resume (" + outputDirectory + ")");
        }
    }

    /**
     * Measures for this fraction of the remaining budget: on the virtual clock if possible, and in real time as a
     * check.
     */
    private void measure(String activity, Timeouts timeouts, double fraction) {
        Duration time = Duration.ofNanos((long) (end.remaining().toNanos() * fraction));
        long began = System.nanoTime();
        FailoverTrials trials = evaluator.trials(timeouts);
        UnaryOperator<Measurement> withVirtual = UnaryOperator.identity();
        try {
            if (virtualClock && !time.isZero()) {
                progress.accept(
                        activity + " " + conditions.describe(timeouts) + " on a virtual clock" + timeLeftSuffix());
                Measurement virtual = trials.measureVirtually(
                        evaluator.deployment().limits().failover().isPresent()
                                ? MAX_VIRTUAL_FAILOVERS
                                : FEW_VIRTUAL_FAILOVERS,
                        time.dividedBy(3));
                withVirtual = real ->
                        real.withVirtual(virtual, conditions.meanRoundTrip().plus(trials.extraLatency()));
            }
        } catch (InputException | IOException e) {
            requireNoInterrupt();
            virtualClock = false;
            progress.accept("continuing without the virtual clock: " + e.getMessage());
        }
        Duration left = time.minusNanos(System.nanoTime() - began);
        Measurement result = withVirtual.apply(measureInRealTime(activity, trials, withVirtual, left));
        measured.put(timeouts, result);
        noteShortfall(result, unassigned * fraction * (virtualClock ? 2 / 3.0 : 1));
        unassigned *= 1 - fraction;
    }

    /** Notes the budget that a measurement needs, if it gets this fraction of it for its failovers in real time. */
    private void noteShortfall(Measurement result, double fraction) {
        int needed = evaluator.failoversNeeded(result);
        boolean aborted =
                result.problem().filter(problem -> !problem.equals(NO_TIME)).isPresent();
        if (result.lost().size() < needed && !aborted) {
            Duration time = pace.map(
                            known -> known.timeFor(needed, result.timeouts().election()))
                    .orElse(budget);
            neededBudget = Grid.max(neededBudget, Duration.ofMillis(Math.round(time.toMillis() / fraction)));
        }
    }

    /** Returns whether to continue in real time. A few failovers suffice only while the virtual ones count. */
    static boolean needsMore(Measurement soFar) {
        return soFar.lost().size()
                < (soFar.sample().equals(soFar) ? FailoverTrials.MAX_FAILOVERS : Measurement.MIN_COMPARED);
    }

    /** Resumes an interrupted measurement. Measures nothing if the budget is almost spent. */
    private Measurement measureInRealTime(
            String activity, FailoverTrials trials, UnaryOperator<Measurement> withVirtual, Duration limit) {
        Timeouts timeouts = trials.timeouts();
        Duration time = limit;
        Measurement measurement = Measurement.none(timeouts, Optional.empty());
        boolean finished = false;
        int part = 1;
        Path directory = directory(timeouts, part);
        for (; Files.exists(directory); directory = directory(timeouts, ++part)) {
            TrialLog log = TrialLog.read(directory).orElse(null);
            if (log != null && !log.events().isEmpty()) {
                measurement = measurement.and(log.resumed().measurement(timeouts));
                finished = log.over();
                Duration spent = Duration.ofNanos(log.events().getLast().until());
                time = time.minus(spent);
                end = Deadline.after(end.remaining().minus(spent));
            }
        }
        if (!measurement.isEmpty()) {
            progress.accept(activity + " " + conditions.describe(timeouts) + ": "
                    + Formats.count(measurement.lost().size(), "failover") + " already measured" + timeLeftSuffix());
        }
        if (finished || (!measurement.isEmpty() && time.compareTo(budget.dividedBy(20)) < 0)) {
            return measurement;
        }
        if (end.remaining().compareTo(budget.dividedBy(20)) < 0) {
            progress.accept("no time left for " + activity + " " + conditions.describe(timeouts));
            return Measurement.none(timeouts, Optional.of(NO_TIME));
        }
        progress.accept(activity + " " + conditions.describe(timeouts) + timeLeftSuffix());
        Measurement before = measurement;
        long began = System.nanoTime();
        try {
            measurement = measurement.and(trials.measureWhile(directory, time, latest -> {
                pace = Optional.of(pace.filter(_ -> latest.lost().size() > 1)
                        .orElse(Pace.of(timeouts.election()))
                        .withFailoverAt(Duration.ofNanos(System.nanoTime() - began)));
                Measurement all = withVirtual.apply(before.and(latest));
                if (all.lost().size() % 10 == 0) {
                    progress.accept("  " + all.lost().size() + " failovers measured" + timeLeftSuffix());
                }
                return needsMore(all);
            }));
        } catch (RuntimeException e) {
            if (!Thread.currentThread().isInterrupted()) {
                throw e;
            }
        }
        requireNoInterrupt();

        return measurement;
    }

    /**
     * Returns the directory of one cluster. Each resumption of an interrupted measurement starts a new cluster,
     * numbered by {@code part}.
     */
    private Path directory(Timeouts timeouts, int part) {
        return outputDirectory.resolve(
                (measured.size() + 1) + "-" + timeouts.heartbeat().toMillis() + "-"
                        + timeouts.election().toMillis() + (part == 1 ? "" : "-" + part));
    }

    private String timeLeftSuffix() {
        return "; " + Timeouts.format(Duration.ofSeconds(end.remaining().toSeconds())) + " left";
    }
}
