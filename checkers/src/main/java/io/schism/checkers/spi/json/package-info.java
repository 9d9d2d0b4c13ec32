/** Reads JSON objects and writes JSON values. */
@NullMarked
package io.schism.checkers.spi.json;

import org.jspecify.annotations.NullMarked;
