/** Checks the reads of a set against the elements that were added. */
@NullMarked
package io.schism.checkers.spi.set;

import org.jspecify.annotations.NullMarked;
