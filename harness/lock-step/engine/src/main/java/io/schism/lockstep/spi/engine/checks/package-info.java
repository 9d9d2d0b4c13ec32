/** Finds violations in the view of a cluster and in its log. Changes no node, and logs only what it finds. */
@NullMarked
package io.schism.lockstep.spi.engine.checks;

import org.jspecify.annotations.NullMarked;
