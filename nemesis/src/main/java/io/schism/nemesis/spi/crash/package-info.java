/** Sweeps the crash points of a system. */
@NullMarked
package io.schism.nemesis.spi.crash;

import org.jspecify.annotations.NullMarked;
