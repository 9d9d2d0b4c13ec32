/**
 * Deterministic fault scheduling. {@link io.schism.nemesis.spi.plan.PlanGenerator} turns
 * {@link io.schism.nemesis.spi.plan.AvailableFaults}, {@link io.schism.nemesis.spi.plan.FaultDistribution} and a seed
 * into a {@link io.schism.nemesis.spi.plan.Plan}, which can be saved and replayed.
 */
@NullMarked
package io.schism.nemesis.spi.plan;

import org.jspecify.annotations.NullMarked;
