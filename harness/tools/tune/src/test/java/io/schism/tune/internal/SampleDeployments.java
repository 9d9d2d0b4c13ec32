package io.schism.tune.internal;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.tune.internal.observation.Observations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Creates deployments and measurements for tests. */
public final class SampleDeployments {
    public static final Conditions ETCD =
            SampleConditions.of("etcd", 3, Duration.ofMillis(12), Duration.ZERO, 0, Duration.ZERO);

    private SampleDeployments() {}

    /** Returns an evaluator for the default setting. Zero stands for no pause, or no limit on failover time. */
    public static Evaluator evaluator(Conditions conditions, int pauseMillis, int maxOutageMillis, String... spikes) {
        TunedDeployment.Limits limits = new TunedDeployment.Limits(
                unlessZero(maxOutageMillis),
                Optional.of(TunedDeployment.Limits.DEFAULT_ELECTIONS),
                false,
                Optional.empty(),
                false,
                Optional.empty());
        return new Evaluator(
                TunedDeployment.of(
                        conditions,
                        conditions.defaultTimeouts(),
                        Observations.NONE,
                        unlessZero(pauseMillis),
                        Stream.of(spikes).map(Spike::parse).toList(),
                        conditions.defaultLeaderFault(),
                        limits),
                1);
    }

    public static Advisor advisor(Evaluator evaluator) {
        return new Advisor(
                evaluator,
                new SearchPreferences(
                        SearchPreferences.DEFAULT_MARGIN,
                        SearchPreferences.Objective.DOWNTIME,
                        List.of(),
                        evaluator
                                .deployment()
                                .conditions()
                                .timeouts()
                                .deployments()
                                .get(0)));
    }

    /** Returns failovers of the given lengths, each after one injected stall. */
    public static Measurement measured(Timeouts setting, IntStream millis, int elections, Verdict consistency) {
        List<Measurement.Failover> failovers = millis.mapToObj(
                        each -> new Measurement.Failover(Duration.ofMillis(each), Optional.empty(), Optional.empty()))
                .toList();
        return new Measurement(
                setting,
                failovers,
                pauses(failovers.size(), elections),
                0,
                Optional.empty(),
                new Measurement.Consistency(consistency, "read 3 on key 1", 100));
    }

    /** Returns the pace of trials in which each cycle took five election timeouts. */
    public static Pace pace(Measurement measured) {
        Duration election = measured.timeouts().election();
        int failovers = measured.lost().size();
        return new Pace(election, election.multipliedBy(5L * failovers), failovers, election.multipliedBy(5));
    }

    /** Returns trials with a pause of 500 ms. */
    public static List<InjectedStall> pauses(int trials, int elections) {
        return List.of(new InjectedStall(InjectedStall.Kind.PAUSE, Duration.ofMillis(500), trials, elections));
    }

    public static Evaluation evaluate(Evaluator evaluator, Measurement measured) {
        return evaluator.evaluate(measured.timeouts(), Optional.of(measured), Optional.empty());
    }

    static Optional<Duration> unlessZero(int millis) {
        return millis == 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis));
    }
}
