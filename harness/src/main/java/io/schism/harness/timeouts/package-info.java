/**
 * Tunes heartbeat intervals and election timeouts. {@link io.schism.harness.timeouts.LostLeaders} measures failover
 * times on a real cluster, {@link io.schism.harness.timeouts.Check} checks one setting, and
 * {@link io.schism.harness.timeouts.Tuning} searches for the best.
 */
@NullMarked
package io.schism.harness.timeouts;

import org.jspecify.annotations.NullMarked;
