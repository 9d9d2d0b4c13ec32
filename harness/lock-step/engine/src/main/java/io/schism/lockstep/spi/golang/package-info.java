/** What the executable of a Go program shows without debug information, and the parking of its goroutines. */
@NullMarked
package io.schism.lockstep.spi.golang;

import org.jspecify.annotations.NullMarked;
