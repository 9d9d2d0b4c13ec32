/**
 * Plan execution. {@link io.schism.nemesis.run.Nemesis} injects, verifies, holds and heals faults alongside the
 * workload, and reports {@link io.schism.nemesis.run.FaultEvent}s and a {@link io.schism.nemesis.run.NemesisSummary}.
 */
@NullMarked
package io.schism.nemesis.run;

import org.jspecify.annotations.NullMarked;
