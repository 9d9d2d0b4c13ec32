/** Reads and writes JSON. Start at {@link Json}. */
@NullMarked
package io.schism.base.spi.json;

import org.jspecify.annotations.NullMarked;
