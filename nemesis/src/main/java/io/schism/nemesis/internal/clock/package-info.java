/**
 * Clock faults, listed by {@link io.schism.nemesis.internal.clock.ClockFaults}.
 * {@link io.schism.nemesis.family.SharedClocks} sums overlapping skews. Every clock fault is verified by reading the
 * node's clock.
 */
@NullMarked
package io.schism.nemesis.internal.clock;

import org.jspecify.annotations.NullMarked;
