package io.schism.tune.internal;

import static io.schism.api.system.timeouts.Timeouts.format;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.InputException;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Evaluates a setting against every requirement of a deployment. Advice searches with {@link #evaluate}, and checks and
 * confirmations call it with measurements. Deterministic for a given seed, and thread-safe.
 */
public final class Evaluator {
    /** The fewest failovers that show that a cluster recovers. A limit on their p90 takes many more. */
    static final int MIN_FAILOVERS = 5;

    /** The fewest failovers that give their p90 an upper bound, and so can meet a limit on it. */
    private static final int MIN_FAILOVERS_FOR_LIMIT = 51;

    private static final String LINEARIZABLE = "linearizable";
    private static final String FAILOVER_TIME = "The p90 failover time";

    private final TunedDeployment deployment;
    private final Conditions conditions;
    private final long seed;
    private final NeedlessElections elections;
    private final WriteLatency writes;
    private final Map<Timeouts, List<Requirement>> zoneLosses = new ConcurrentHashMap<>();

    public Evaluator(TunedDeployment deployment, long seed) {
        this.deployment = deployment;
        this.seed = seed;
        conditions = deployment.conditions();
        elections = new NeedlessElections(deployment, seed);
        writes = new WriteLatency(deployment, seed);
    }

    public TunedDeployment deployment() {
        return deployment;
    }

    long seed() {
        return seed;
    }

    /** Evaluates a setting by simulation alone. */
    public Evaluation evaluate(Timeouts setting) {
        return evaluate(setting, Optional.empty(), Optional.empty());
    }

    /**
     * Returns one row per requirement. The simulation neither passes nor fails a row that was measured.
     *
     * @param measured trials with real servers; required for a system that cannot be simulated
     * @param leases the lease expirations of real servers
     */
    public Evaluation evaluate(
            Timeouts setting, Optional<Measurement> measured, Optional<KeepAliveClients.Result> leases) {
        Optional<String> obstacle = obstacle(setting);
        if (obstacle.isPresent()) {
            return new Evaluation(
                    setting,
                    List.of(new Requirement(
                            "setting",
                            "can work",
                            "cannot work",
                            "",
                            Requirement.CALCULATED,
                            Verdict.INVALID,
                            obstacle.get())));
        }
        List<Requirement> rows = new ArrayList<>();
        if (conditions.isPlugin()) {
            rows.add(measuredFailover(measured.orElseThrow()));
            rows.add(elections.measuredOnly(measured.orElseThrow()));
        } else {
            Forecast forecast = forecast(setting);
            rows.add(failover(forecast, measured));
            rows.add(elections.evaluate(forecast, measured));
            rows.add(writes.evaluate(setting));
        }
        rows.addAll(zoneLosses.computeIfAbsent(setting, this::zoneLosses));
        deployment.leases(setting).ifPresent(check -> rows.add(check.evaluate(leases, seed)));
        String guarantee = conditions.isPlugin() ? "as the workload requires" : LINEARIZABLE;
        measured.ifPresent(
                trials -> rows.add(history("consistency", guarantee, trials.consistency(), trials.problem())));
        leases.ifPresent(
                trials -> rows.add(history("consistency with leases", trials.consistency(), trials.problem())));
        return new Evaluation(setting, rows);
    }

    /** Returns why a cluster cannot work with a setting, if that is evident without simulating or starting one. */
    public Optional<String> obstacle(Timeouts setting) {
        if (conditions.isPlugin()) {
            return Optional.empty();
        }
        Duration roundTrip = conditions.meanRoundTrip();
        String tooShort = "The election timeout (" + format(setting.election()) + ") is not above the ";
        if (setting.election().compareTo(setting.heartbeat()) <= 0) {
            return Optional.of(tooShort + "heartbeat (" + format(setting.heartbeat())
                    + "): followers time out between heartbeats. Set the heartbeat to a tenth of the timeout.");
        }
        if (setting.election().compareTo(roundTrip) <= 0) {
            return Optional.of(tooShort + "round trip (" + format(roundTrip)
                    + "): elections time out before the votes arrive. Use at least " + format(roundTrip.multipliedBy(4))
                    + ".");
        }
        try {
            var _ = conditions.model(setting, Duration.ZERO);
            return Optional.empty();
        } catch (InputException rejection) {
            return Optional.of("The servers reject this setting: " + rejection.getMessage() + ".");
        }
    }

    /** Returns false if the setting or the lease TTL evidently cannot work, so that no cluster needs to start. */
    public boolean isWorthMeasuring(Timeouts setting) {
        return obstacle(setting).isEmpty()
                && deployment.leases(setting).stream()
                        .allMatch(check -> check.staticProblems().isEmpty());
    }

    /** Simulates a setting. Throws {@link UsageException} if the system rejects it. */
    public Forecast forecast(Timeouts setting) {
        return Forecast.of(conditions, setting, deployment.way(), conditions.sync(), seed);
    }

    /** Returns whether a setting fails on elections, or has no verdict because the stated pause is borderline. */
    boolean needsLongerTimeout(Evaluation evaluation) {
        return switch (evaluation.verdictOn(Requirement.ELECTIONS)) {
            case VALID -> false;
            case INVALID -> true;
            case UNKNOWN -> elections.isBorderline(forecast(evaluation.setting()));
        };
    }

    /** Returns how many failovers in real time a setting needs for a verdict and a comparison, given those so far. */
    int failoversNeeded(Measurement measured) {
        int count = measured.lost().size();
        boolean onVirtualClock = measured.virtual().isPresent()
                && (count < Measurement.MIN_REAL_FAILOVERS || !measured.sample().equals(measured));
        if (onVirtualClock
                || deployment.limits().failover().isEmpty()
                || measuredFailover(measured).verdict() == Verdict.INVALID) {
            return Measurement.MIN_COMPARED;
        }
        return count < MIN_FAILOVERS_FOR_LIMIT || measuredFailover(measured).verdict() == Verdict.VALID
                ? MIN_FAILOVERS_FOR_LIMIT
                : FailoverTrials.MAX_FAILOVERS;
    }

    /** Returns the trials whose measurement {@link #evaluate} expects. */
    FailoverTrials trials(Timeouts setting) {
        return elections.trials(forecast(setting));
    }

    private Requirement failover(Forecast forecast, Optional<Measurement> measured) {
        Requirement simulated = Requirement.ofTime(
                Requirement.FAILOVER,
                FAILOVER_TIME,
                deployment.limits().failover(),
                forecast.p90(),
                forecast.p90Interval(),
                Requirement.SIMULATED);
        Requirement predicted = forecast.works()
                ? simulated
                : simulated.and(Verdict.INVALID, "In the simulation, elections do not converge.");
        if (measured.isEmpty()) {
            return predicted;
        }
        Requirement real = measuredFailover(measured.get());
        return predicted.verdict() != Verdict.VALID && (conditions.lossIsSimulated() || conditions.diskIsSimulated())
                ? real.and(
                        Verdict.UNKNOWN,
                        "This machine cannot inject the packet loss or the disk delay, with which the simulation does not pass.")
                : real;
    }

    private Requirement measuredFailover(Measurement measured) {
        Optional<Duration> limit = deployment.limits().failover();
        if (measured.isEmpty()) {
            return new Requirement(
                    Requirement.FAILOVER,
                    limit.map(Timeouts::format).orElse(""),
                    "",
                    "",
                    "not measured",
                    Verdict.UNKNOWN,
                    "No failover was measured in real time.");
        }
        Measurement sample = measured.sample();
        Distribution outages = sample.outages();
        boolean virtual = !sample.equals(measured);
        // The virtual clock alternates between even and uneven logs. Their real share depends on the load, so a verdict
        // must hold for both.
        boolean alternates = virtual && conditions.replicatesUnevenly();
        Distribution even = alternates ? sample.everySecondOutage(0) : outages;
        Distribution uneven = alternates ? sample.everySecondOutage(1) : outages;
        Requirement row = Requirement.ofTime(
                Requirement.FAILOVER,
                FAILOVER_TIME,
                limit,
                outages.percentile(90),
                even.strictInterval(90).span(uneven.strictInterval(90)),
                Formats.count(outages.count(), "failover") + (virtual ? " on the virtual clock" : " in real time"));
        if (row.verdict() == Verdict.INVALID) {
            return row;
        }
        if (limit.map(measured.outages().strictInterval(90)::atMost).equals(Optional.of(Verdict.INVALID))) {
            return row.and(Verdict.UNKNOWN, "The failovers in real time exceed the limit; repeat on an idle machine.");
        }
        Duration slowest = measured.outages().max();
        if (measured.hasSlowerTailInRealTime()
                && limit.filter(most -> slowest.compareTo(most) > 0).isPresent()) {
            return row.and(
                    Verdict.UNKNOWN,
                    "A failover in real time took " + format(slowest)
                            + ", but none on the virtual clock took more than " + format(outages.max())
                            + ". See the logs of the nodes, or repeat on an idle machine.");
        }
        if (row.verdict() == Verdict.VALID && outages.count() >= MIN_FAILOVERS) {
            return row;
        }
        boolean dependsOnLoad = limit.filter(most -> even.percentile(90).compareTo(most) <= 0
                        && uneven.percentile(90).compareTo(most) > 0)
                .isPresent();
        return row.and(
                Verdict.UNKNOWN,
                dependsOnLoad
                        ? "That depends on the load: it is " + format(even.percentile(90)) + " if no follower is behind"
                                + " when the leader fails, and " + format(uneven.percentile(90)) + " if one is."
                        : "Too few failovers were measured (" + outages.count() + ").");
    }

    private List<Requirement> zoneLosses(Timeouts setting) {
        if (conditions.topology().isUniform() && !deployment.limits().zoneLoss()) {
            return List.of();
        }
        return conditions.topology().nodesByZone().entrySet().stream()
                .map(zone -> zoneLoss(setting, "loss of zone " + zone.getKey(), zone.getValue()))
                .toList();
    }

    private Requirement zoneLoss(Timeouts setting, String name, List<Integer> lost) {
        boolean required = deployment.limits().zoneLoss();
        int left = conditions.nodes() - lost.size();
        Requirement quorum = new Requirement(
                name,
                required ? "a quorum" : "",
                left + " of " + conditions.nodes() + " remain",
                "",
                Requirement.CALCULATED,
                Verdict.VALID,
                "");
        if (2 * left <= conditions.nodes()) {
            return quorum.and(
                    required ? Verdict.INVALID : Verdict.VALID,
                    "The " + name + " leaves no quorum, whatever the timeouts. Spread the members over three zones.");
        }
        if (!required) {
            return quorum;
        }
        Forecast.AfterLoss outages = Forecast.afterLoss(conditions, setting, lost, seed);
        if (!outages.works()) {
            return quorum.and(Verdict.INVALID, "After the " + name + ", simulated elections do not converge.");
        }
        return deployment.limits().failover().isEmpty()
                ? quorum
                : Requirement.ofTime(
                        name,
                        FAILOVER_TIME + " after the " + name,
                        deployment.limits().failover(),
                        outages.p90(),
                        outages.p90Interval(),
                        Requirement.SIMULATED);
    }

    /** Returns the row for the verdict of a run with real servers. */
    static Requirement history(String name, Measurement.Consistency run, Optional<String> aborted) {
        return history(name, LINEARIZABLE, run, aborted);
    }

    private static Requirement history(
            String name, String guarantee, Measurement.Consistency run, Optional<String> aborted) {
        String finding = switch (run.verdict()) {
            case VALID -> "";
            case INVALID -> "The run is invalid: " + run.reason() + ".";
            case UNKNOWN -> "The run could not be checked: " + run.reason() + ".";
        };
        Requirement row = new Requirement(
                name,
                guarantee,
                "",
                "",
                Formats.count(run.operations(), "operation") + " in real time",
                run.verdict(),
                finding);
        return aborted.map(reason -> row.and(Verdict.UNKNOWN, "The measurement was aborted: " + reason + "."))
                .orElse(row);
    }
}
