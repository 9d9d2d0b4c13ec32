/** Injects network faults with the packet filter of a machine. */
@NullMarked
package io.schism.linux.spi.network;

import org.jspecify.annotations.NullMarked;
