/** What the {@code maelstrom} command needs from the system. */
@NullMarked
package io.schism.maelstrom.spi.raft;

import org.jspecify.annotations.NullMarked;
