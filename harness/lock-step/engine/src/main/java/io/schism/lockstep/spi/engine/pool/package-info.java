/** Runs the episodes of a build in parallel. */
@NullMarked
package io.schism.lockstep.spi.engine.pool;

import org.jspecify.annotations.NullMarked;
