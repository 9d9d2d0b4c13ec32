/** Assembles and checks the Raft trace of a run, and holds and releases the messages between its nodes. */
@NullMarked
package io.schism.core.spi.protocol;

import org.jspecify.annotations.NullMarked;
