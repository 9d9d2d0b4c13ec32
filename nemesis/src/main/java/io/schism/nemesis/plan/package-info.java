/** Describes a planned fault: its time, target and parameters. Start at {@link io.schism.nemesis.plan.PlannedFault}. */
@NullMarked
package io.schism.nemesis.plan;

import org.jspecify.annotations.NullMarked;
