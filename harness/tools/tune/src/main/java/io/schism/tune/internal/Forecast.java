package io.schism.tune.internal;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.UsageException;
import io.schism.simulation.ClusterModel;
import io.schism.simulation.FailoverStatistics;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.simulation.LeaderPauses;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The simulated behavior of one setting: a heartbeat interval and an election timeout. Immutable.
 *
 * @param timeouts the setting
 * @param median the p50 failover time
 * @param p90 the p90 failover time
 * @param toleratedPause the longest leader pause that causes no election, even in an idle cluster
 * @param works whether elections converge
 */
public record Forecast(Timeouts timeouts, Duration median, Duration p90, Duration toleratedPause, boolean works) {
    private static final int FAILOVERS = 600;
    private static final int PAUSES = 200;

    /** A forecast is small and takes thousands of trials, so each one is simulated once per process. */
    private static final Map<Inputs, Forecast> CACHE = new ConcurrentHashMap<>();

    private record Inputs(Conditions conditions, Timeouts timeouts, Way way, Duration disk, long seed) {}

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
        FailoverStatistics outages = FailoverStatistics.simulate(model, way, FAILOVERS, seed);
        return new Forecast(
                timeouts,
                outages.served().median(),
                outages.served().percentile(90),
                // Simulate without clients: followers of an idle leader time out soonest during a pause, and the
                // simulation is much faster.
                LeaderPauses.longestToleratedPause(model.withClients(false), PAUSES, seed),
                outages.givenUp() < 0.01);
    }
}
