/** Counts operations and measures their latency. */
@NullMarked
package io.schism.checkers.stats;

import org.jspecify.annotations.NullMarked;
