/**
 * Run results. A {@link io.schism.results.spi.run.RunRecord} holds all data of one run: its {@link io.schism.results.spi.run.RunInfo},
 * history, {@link io.schism.checkers.spi.history.FaultPeriod}s and verdict. {@code store} persists runs, {@code report}
 * renders one run, and {@code web} serves them to a browser.
 */
@NullMarked
package io.schism.results;

import org.jspecify.annotations.NullMarked;
