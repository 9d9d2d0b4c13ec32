/** Converts records to and from JSON values. */
@NullMarked
package io.schism.checkers.spi;

import org.jspecify.annotations.NullMarked;
