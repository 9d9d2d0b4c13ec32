/** Reads the executable of a Go program, which need not have debug information. */
@NullMarked
package io.schism.lockstep.spi.golang;

import org.jspecify.annotations.NullMarked;
