/** Measures how long a cluster serves no requests. */
@NullMarked
package io.schism.checkers.availability;

import org.jspecify.annotations.NullMarked;
