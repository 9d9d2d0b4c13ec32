/** Reads, writes and checks traces of the Raft protocol. */
@NullMarked
package io.schism.checkers.spi.raft;

import org.jspecify.annotations.NullMarked;
