/**
 * Skews the clocks of a process by patching its copy of the vDSO. {@link io.schism.linux.spi.clock.VdsoClocks} is the
 * entry point for clock faults, and {@link io.schism.linux.spi.clock.TargetProcess} gives it access to a process.
 */
@NullMarked
package io.schism.linux.spi.clock;

import org.jspecify.annotations.NullMarked;
