/** Starts, signals and inspects processes. */
@NullMarked
package io.schism.process.spi;

import org.jspecify.annotations.NullMarked;
