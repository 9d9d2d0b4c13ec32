/** Derives calls, fault periods, restores and written keys from a history. */
@NullMarked
package io.schism.checkers.spi.history;

import org.jspecify.annotations.NullMarked;
