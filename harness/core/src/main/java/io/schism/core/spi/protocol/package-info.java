/** Assembles a Raft trace, and holds and releases the messages between nodes. */
@NullMarked
package io.schism.core.spi.protocol;

import org.jspecify.annotations.NullMarked;
