/** Executes test runs. {@link io.schism.core.spi.run.TestRun} performs the steps of a run in order. */
@NullMarked
package io.schism.core.spi.run;

import org.jspecify.annotations.NullMarked;
