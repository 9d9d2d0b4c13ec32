/** Reads JSON objects and writes JSON values. */
@NullMarked
package io.schism.base.spi.json;

import org.jspecify.annotations.NullMarked;
