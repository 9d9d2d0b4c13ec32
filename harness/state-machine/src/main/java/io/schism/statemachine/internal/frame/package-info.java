/** Frames that carry their length, for connections and snapshots. */
@NullMarked
package io.schism.statemachine.internal.frame;

import org.jspecify.annotations.NullMarked;
