/** A {@link io.schism.nemesis.spi.plan.Plan} lists faults with their times, targets and parameters. */
@NullMarked
package io.schism.nemesis.plan;

import org.jspecify.annotations.NullMarked;
