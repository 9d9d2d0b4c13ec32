/**
 * Executes test runs. {@link io.schism.harness.run.TestRun} performs the steps of a run in order, as configured by a
 * {@link io.schism.harness.run.RunConfiguration}.
 */
@NullMarked
package io.schism.harness.run;

import org.jspecify.annotations.NullMarked;
