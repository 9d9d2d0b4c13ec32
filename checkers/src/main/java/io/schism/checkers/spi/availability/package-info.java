/** Measures how long a cluster serves no requests. */
@NullMarked
package io.schism.checkers.spi.availability;

import org.jspecify.annotations.NullMarked;
