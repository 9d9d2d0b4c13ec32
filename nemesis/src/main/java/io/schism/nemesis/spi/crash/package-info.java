/** Discovers the crash points of a system and crashes a node at each: {@code --faults crash-point}. */
@NullMarked
package io.schism.nemesis.spi.crash;

import org.jspecify.annotations.NullMarked;
