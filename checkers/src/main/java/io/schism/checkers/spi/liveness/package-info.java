/** Classifies requests by whether they made progress, and finds outages during a run. */
@NullMarked
package io.schism.checkers.spi.liveness;

import org.jspecify.annotations.NullMarked;
