/** Reads JSON objects. */
@NullMarked
package io.schism.checkers.spi.json;

import org.jspecify.annotations.NullMarked;
