/**
 * Run storage. {@link io.schism.results.store.RunStore} is a directory of runs,
 * {@link io.schism.results.store.RunDirectory} is one run, and {@link io.schism.results.store.JsonLines} records events
 * during a run.
 */
@NullMarked
package io.schism.results.store;

import org.jspecify.annotations.NullMarked;
