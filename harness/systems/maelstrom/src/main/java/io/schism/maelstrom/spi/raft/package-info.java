/** Recognizes Raft in the JSON messages between nodes, so that its rules can be checked. */
@NullMarked
package io.schism.maelstrom.spi.raft;

import org.jspecify.annotations.NullMarked;
