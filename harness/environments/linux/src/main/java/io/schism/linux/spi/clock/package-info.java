/** Skews the clocks of a process by patching its vDSO. */
@NullMarked
package io.schism.linux.spi.clock;

import org.jspecify.annotations.NullMarked;
