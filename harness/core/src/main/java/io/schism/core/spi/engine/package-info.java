/**
 * Runs a workload. The {@link io.schism.core.spi.engine.Engine} takes operations from a generator, invokes them on
 * worker threads and passes them to a {@link io.schism.core.spi.engine.Recorder}. All share one
 * {@link io.schism.core.spi.engine.Clock}.
 */
@NullMarked
package io.schism.core.spi.engine;

import org.jspecify.annotations.NullMarked;
