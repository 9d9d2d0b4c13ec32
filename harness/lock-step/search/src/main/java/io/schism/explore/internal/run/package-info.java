/** A whole search or replay, from its options to its run directory. */
@NullMarked
package io.schism.explore.internal.run;

import org.jspecify.annotations.NullMarked;
