/**
 * Tunes heartbeat intervals and election timeouts. {@link io.schism.tune.internal.FailoverTrials} measures failover
 * times on a real cluster, {@link io.schism.tune.internal.Evaluator} evaluates one setting, and
 * {@link io.schism.tune.internal.Advisor} searches for the best.
 */
@NullMarked
package io.schism.tune.internal;

import org.jspecify.annotations.NullMarked;
