/** Reads and writes run directories. */
@NullMarked
package io.schism.results.spi.store;

import org.jspecify.annotations.NullMarked;
