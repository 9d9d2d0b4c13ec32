/** Renders a run for a browser or a terminal. */
@NullMarked
package io.schism.results.spi.report;

import org.jspecify.annotations.NullMarked;
