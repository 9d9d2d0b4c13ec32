/** Counts operations and measures their latency. */
@NullMarked
package io.schism.checkers.spi.stats;

import org.jspecify.annotations.NullMarked;
