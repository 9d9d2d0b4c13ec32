/**
 * Building blocks for faults. A {@link io.schism.nemesis.family.FaultFamily} consists of
 * {@link io.schism.nemesis.family.FaultVariant}s, and faults act through the run's
 * {@link io.schism.nemesis.family.Controls}. Overlapping faults share the nodes' processes and clocks, so that healing
 * one leaves the others active.
 */
@NullMarked
package io.schism.nemesis.family;

import org.jspecify.annotations.NullMarked;
