/**
 * Plan execution. {@link io.schism.nemesis.spi.run.Nemesis} injects, verifies, holds and heals faults alongside the
 * workload, and reports {@link io.schism.nemesis.spi.lifecycle.FaultEvent}s and a
 * {@link io.schism.nemesis.spi.run.NemesisSummary}.
 */
@NullMarked
package io.schism.nemesis.spi.run;

import org.jspecify.annotations.NullMarked;
