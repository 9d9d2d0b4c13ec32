/** Finds the restores and the written keys of a history. */
@NullMarked
package io.schism.checkers.spi.history;

import org.jspecify.annotations.NullMarked;
