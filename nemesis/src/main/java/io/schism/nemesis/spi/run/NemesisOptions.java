package io.schism.nemesis.spi.run;

import java.time.Duration;

/**
 * The timeouts of the nemesis. The defaults are 30 s to inject, 5 s to verify, 30 s per healing attempt, 60 s for all
 * attempts, and a 10 s grace period for a fault that shows no effect yet, because its node may still be starting on a
 * busy machine. Immutable.
 *
 * @param injectTimeout the timeout for choosing targets and, separately, for injecting; a fault may add time to inject
 * @param verifyTimeout the timeout for one measurement
 * @param healTimeout the timeout for one healing attempt, to which a fault may add time too
 * @param healRetryTimeout how long to retry healing; some faults need a quorum and must wait for other faults to end
 * @param verifyGracePeriod how long past its hold time to keep a fault active that shows no effect yet
 */
public record NemesisOptions(
        Duration injectTimeout,
        Duration verifyTimeout,
        Duration healTimeout,
        Duration healRetryTimeout,
        Duration verifyGracePeriod) {
    public static NemesisOptions ofDefaults() {
        return new NemesisOptions(
                Duration.ofSeconds(30),
                Duration.ofSeconds(5),
                Duration.ofSeconds(30),
                Duration.ofSeconds(60),
                Duration.ofSeconds(10));
    }

    /** Returns a copy with time to inject and heal on a slower cluster, since either may wait for a node to start. */
    NemesisOptions scaled(int timeScale) {
        return new NemesisOptions(
                injectTimeout.multipliedBy(timeScale),
                verifyTimeout,
                healTimeout.multipliedBy(timeScale),
                healRetryTimeout,
                verifyGracePeriod);
    }

    public NemesisOptions withVerifyGracePeriod(Duration period) {
        return new NemesisOptions(injectTimeout, verifyTimeout, healTimeout, healRetryTimeout, period);
    }

    /** Returns the maximum time from a stop request until an active fault is healed. */
    public Duration stopTimeout() {
        return injectTimeout
                .plus(verifyTimeout.multipliedBy(2))
                .plus(healRetryTimeout)
                .plus(healTimeout.multipliedBy(2));
    }
}
