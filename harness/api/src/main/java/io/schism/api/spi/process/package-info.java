/** Starts, signals and inspects processes. */
@NullMarked
package io.schism.api.spi.process;

import org.jspecify.annotations.NullMarked;
