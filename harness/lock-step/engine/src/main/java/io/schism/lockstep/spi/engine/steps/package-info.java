/** Applies one step to a cluster. */
@NullMarked
package io.schism.lockstep.spi.engine.steps;

import org.jspecify.annotations.NullMarked;
