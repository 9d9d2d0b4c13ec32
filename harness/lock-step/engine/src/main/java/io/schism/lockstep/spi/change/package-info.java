/** The lines that differ between two builds, and how to tell which of them a node has executed. */
@NullMarked
package io.schism.lockstep.spi.change;

import org.jspecify.annotations.NullMarked;
