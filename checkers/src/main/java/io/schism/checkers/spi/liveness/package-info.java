/** Finds outages while a run is in progress. */
@NullMarked
package io.schism.checkers.spi.liveness;

import org.jspecify.annotations.NullMarked;
