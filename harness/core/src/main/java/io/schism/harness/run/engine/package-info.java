/**
 * Runs a workload. The {@link io.schism.harness.run.engine.Engine} takes operations from a generator, invokes them on
 * worker threads and passes them to a {@link io.schism.harness.run.engine.Recorder}. All share one
 * {@link io.schism.harness.run.engine.Clock}.
 */
@NullMarked
package io.schism.harness.run.engine;

import org.jspecify.annotations.NullMarked;
