/** Guarantees that allow stale reads, and the search for the strongest guarantee that a history satisfies. */
@NullMarked
package io.schism.checkers.spi.consistency;

import org.jspecify.annotations.NullMarked;
