/** Liveness: {@link io.schism.checkers.spi.progress.Liveness} checks that every kind of operation keeps succeeding. */
@NullMarked
package io.schism.checkers.spi.progress;

import org.jspecify.annotations.NullMarked;
