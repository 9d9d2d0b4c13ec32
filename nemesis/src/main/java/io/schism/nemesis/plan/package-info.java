/**
 * Deterministic fault scheduling. {@link io.schism.nemesis.plan.PlanGenerator} turns
 * {@link io.schism.nemesis.plan.AvailableFaults}, {@link io.schism.nemesis.plan.FaultDistribution} and a seed
 * into a {@link io.schism.nemesis.plan.Plan}, which can be saved and replayed.
 */
@NullMarked
package io.schism.nemesis.plan;

import org.jspecify.annotations.NullMarked;
