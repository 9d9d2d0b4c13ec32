package io.schism.tune.internal;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.tune.internal.observation.Observations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A cluster and what its operator requires of it: the one input of advice, confirmation and checks. Immutable.
 *
 * @param current the setting in use
 * @param stalls every observed or stated stall that can silence a leader
 * @param pause the longest leader pause, if the user states it
 * @param spikes the stated slow fsyncs, even if they silence no leader of this system
 * @param way the leader failure for which failover is timed
 */
public record TunedDeployment(
        Conditions conditions,
        Timeouts current,
        StallProfile stalls,
        Optional<Duration> pause,
        List<Spike> spikes,
        Way way,
        Limits limits) {

    /** A timeout below this is advised only for a known round trip. */
    private static final Duration ANY_NETWORK_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The requirements. A quantity without a limit is only reported.
     *
     * @param failover the highest p90 failover time
     * @param elections the most elections per week that stalls may cause
     * @param electionsStated whether that limit is the user's, and so applies even if the data is too short for it
     * @param writeLatency the highest p99 commit latency, whichever member leads
     * @param zoneLoss whether the cluster must fail over after the loss of any one zone
     * @param session a lease TTL with which no live client may lose its lease
     */
    public record Limits(
            Optional<Duration> failover,
            Optional<Double> elections,
            boolean electionsStated,
            Optional<Duration> writeLatency,
            boolean zoneLoss,
            Optional<Duration> session) {
        public static final double DEFAULT_ELECTIONS = 1;
    }

    public TunedDeployment {
        spikes = List.copyOf(spikes);
    }

    /** Combines the observed stalls with the stated ones. */
    public static TunedDeployment of(
            Conditions conditions,
            Timeouts current,
            Observations observed,
            Optional<Duration> pause,
            List<Spike> spikes,
            Way way,
            Limits limits) {
        StallProfile stalls = StallProfile.observed(observed, conditions.nodes(), pause)
                .withSpikes(conditions.syncsInBackground() ? List.of() : spikes, conditions.nodes());
        return new TunedDeployment(conditions, current, stalls, pause, spikes, way, limits);
    }

    /** Returns the longest stall whose frequency is unknown, and which therefore must never cause an election. */
    Duration mandatoryPause() {
        return stalls.hasRates() && !conditions.isPlugin() ? pause.orElse(Duration.ZERO) : stalls.longest();
    }

    /** Returns whether a stall longer than the known ones is ruled out, by the user or by enough data. */
    public boolean knowsLongestStall() {
        return stalls.observed().isEmpty() ? pause.isPresent() : stalls.isExhaustive(conditions.nodes());
    }

    /** Returns whether an election timeout is safe without a guess at the stalls or the network. A longer one is. */
    boolean needsNoAssumption(Duration timeout) {
        return timeout.compareTo(current.election()) >= 0
                || (knowsLongestStall()
                        && (!conditions.roundTrip().isZero() || timeout.compareTo(ANY_NETWORK_TIMEOUT) >= 0));
    }

    /** Returns why even an election timeout this long may not help against the longest stalls; empty if it does. */
    Optional<String> doubtAbout(Duration timeout) {
        double weeks = (double) stalls.observed().span().toSeconds()
                / Duration.ofDays(7).toSeconds();
        // Only the stalls of the leader count against the limit.
        double allowed = limits.elections.orElse(Double.POSITIVE_INFINITY) * weeks * conditions.nodes();
        return stalls.longestBucket()
                .filter(bucket -> bucket.open() && bucket.low().compareTo(timeout) < 0)
                .filter(bucket -> stalls.countLongerThan(bucket.low()) > allowed)
                .map(bucket -> "Some fsyncs exceed the last bucket of the histogram, so they may outlast any timeout."
                        + " Add --from-logs for their lengths.")
                .or(() -> conditions.timeouts().pauseWarning(Grid.min(timeout, stalls.longest())));
    }

    /** Returns the check of the lease TTL, if one is required. */
    Optional<SessionCheck> leases(Timeouts setting) {
        return limits.session.map(ttl -> new SessionCheck(conditions, setting, ttl, stalls.longest()));
    }
}
