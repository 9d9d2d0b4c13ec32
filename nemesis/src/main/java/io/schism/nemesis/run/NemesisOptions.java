package io.schism.nemesis.run;

import java.time.Duration;

/**
 * The timeouts of the nemesis. The defaults are 30 s to inject, 5 s to verify, 30 s per healing attempt, 60 s for all
 * attempts, and a 10 s grace period for a fault that shows no effect yet, because its node may still be starting on a
 * busy machine. Immutable.
 *
 * @param injectLimit the timeout for choosing targets and, separately, for injecting; a fault may extend the latter
 * @param proveLimit the timeout for one measurement
 * @param healLimit the timeout for one healing attempt
 * @param healPatience how long to retry healing; some faults need a quorum and must wait for other faults to end
 * @param proofPatience how long to extend the hold of a fault that shows no effect yet
 */
public record NemesisOptions(
        Duration injectLimit, Duration proveLimit, Duration healLimit, Duration healPatience, Duration proofPatience) {
    public static NemesisOptions ofDefaults() {
        return new NemesisOptions(
                Duration.ofSeconds(30),
                Duration.ofSeconds(5),
                Duration.ofSeconds(30),
                Duration.ofSeconds(60),
                Duration.ofSeconds(10));
    }

    /** Returns the maximum time from a stop request until an active fault is healed. */
    Duration end() {
        return injectLimit.plus(proveLimit.multipliedBy(2)).plus(healPatience).plus(healLimit.multipliedBy(2));
    }
}
