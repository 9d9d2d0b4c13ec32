/**
 * Skews the clocks of a process by patching its copy of the vDSO. {@link io.schism.harness.clock.VdsoClocks} is the
 * entry point for clock faults, and {@link io.schism.harness.clock.TargetProcess} gives it access to a process.
 */
@NullMarked
package io.schism.harness.clock;

import org.jspecify.annotations.NullMarked;
