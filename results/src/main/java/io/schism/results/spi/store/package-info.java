/**
 * Run storage. {@link io.schism.results.spi.store.RunStore} is a directory of runs,
 * {@link io.schism.results.spi.store.RunDirectory} is one run, and {@link io.schism.results.spi.store.JsonLines}
 * records events during a run.
 */
@NullMarked
package io.schism.results.spi.store;

import org.jspecify.annotations.NullMarked;
