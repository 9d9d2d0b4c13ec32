package io.schism.tune.internal;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.spi.cache.BoundedCache;
import io.schism.checkers.UsageException;
import io.schism.simulation.ClusterModel;
import io.schism.simulation.FailoverStatistics;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.simulation.LeaderPauses;
import io.schism.simulation.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The simulated behavior of one setting: a heartbeat interval and an election timeout. Immutable.
 *
 * @param timeouts the setting
 * @param median the p50 failover time
 * @param p90 the p90 failover time
 * @param p90Interval the range of the real p90, given the errors of the sample and of the model, at any load
 * @param toleratedPause the longest leader pause that causes no election, even in an idle cluster
 * @param works whether elections converge
 */
public record Forecast(
        Timeouts timeouts,
        Duration median,
        Duration p90,
        Distribution.Interval p90Interval,
        Duration toleratedPause,
        boolean works) {
    private static final int FAILOVERS = 600;

    /** The half-width of the 99% confidence interval of the p90 of that many failovers, in percentiles. */
    private static final double P90_ERROR = 3.2;

    private static final int PAUSES = 200;

    /** A forecast is small and takes thousands of trials, so all searches of a process share it. */
    private static final BoundedCache<Inputs, Forecast> CACHE = new BoundedCache<>();

    private static final BoundedCache<Loss, AfterLoss> LOSSES = new BoundedCache<>();

    private record Inputs(Conditions conditions, Timeouts timeouts, Way way, Duration disk, long seed) {}

    private record Loss(Conditions conditions, Timeouts timeouts, List<Integer> lost, long seed) {}

    /** The failover after several nodes fall silent at once. */
    record AfterLoss(Duration p90, Distribution.Interval p90Interval, boolean works) {}

    /**
     * Simulates one setting. Equal seeds give equal results.
     *
     * @param way the leader fault
     * @param disk the mean disk write latency
     * @throws UsageException if the system rejects the timeouts
     */
    public static Forecast of(Conditions conditions, Timeouts timeouts, Way way, Duration disk, long seed) {
        return CACHE.computeIfAbsent(
                new Inputs(conditions, timeouts, way, disk, seed),
                inputs -> of(conditions.model(timeouts, disk), timeouts, way, seed));
    }

    static Forecast of(ClusterModel model, Timeouts timeouts, Way way, long seed) {
        Function<ClusterModel, FailoverStatistics> trials =
                each -> FailoverStatistics.simulate(each, way, FAILOVERS, seed);
        FailoverStatistics outages = trials.apply(model);
        return new Forecast(
                timeouts,
                outages.served().median(),
                outages.served().percentile(90),
                p90Interval(model, outages, trials),
                // Simulate without clients: followers of an idle leader time out soonest during a pause, and the
                // simulation is much faster.
                LeaderPauses.longestToleratedPause(model.withClients(false), PAUSES, seed),
                converges(outages));
    }

    /** Simulates the loss of these nodes, one of which leads. */
    static AfterLoss afterLoss(Conditions conditions, Timeouts timeouts, List<Integer> lost, long seed) {
        return LOSSES.computeIfAbsent(new Loss(conditions, timeouts, lost, seed), any -> {
            ClusterModel model = conditions.model(timeouts, conditions.sync());
            Function<ClusterModel, FailoverStatistics> trials =
                    each -> FailoverStatistics.simulateLoss(each, lost, FAILOVERS, seed);
            FailoverStatistics outages = trials.apply(model);
            return new AfterLoss(
                    outages.served().percentile(90), p90Interval(model, outages, trials), converges(outages));
        });
    }

    /** The load decides how often the followers of Ratis have uneven logs, so its interval covers never and always. */
    private static Distribution.Interval p90Interval(
            ClusterModel model, FailoverStatistics outages, Function<ClusterModel, FailoverStatistics> trials) {
        return model.protocol() == Protocol.RATIS
                ? p90Interval(trials.apply(model.withDifferentLogs(0)))
                        .span(p90Interval(trials.apply(model.withDifferentLogs(1))))
                : p90Interval(outages);
    }

    private static Distribution.Interval p90Interval(FailoverStatistics outages) {
        return new Distribution.Interval(
                        Optional.of(outages.served().percentile(90 - P90_ERROR)),
                        Optional.of(outages.served().percentile(90 + P90_ERROR)))
                .withModelError();
    }

    private static boolean converges(FailoverStatistics outages) {
        return outages.givenUp() < 0.01;
    }
}
