/** Liveness: {@link io.schism.checkers.liveness.Liveness} checks that every kind of operation keeps succeeding. */
@NullMarked
package io.schism.checkers.liveness;

import org.jspecify.annotations.NullMarked;
