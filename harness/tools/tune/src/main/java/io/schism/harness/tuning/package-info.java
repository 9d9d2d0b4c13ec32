/**
 * Tunes heartbeat intervals and election timeouts. {@link io.schism.harness.tuning.FailoverTrials} measures failover
 * times on a real cluster, {@link io.schism.harness.tuning.Check} checks one setting, and
 * {@link io.schism.harness.tuning.Tuning} searches for the best.
 */
@NullMarked
package io.schism.harness.tuning;

import org.jspecify.annotations.NullMarked;
