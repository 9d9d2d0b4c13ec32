/** What the {@code maelstrom} command needs from the system. */
@NullMarked
package io.schism.maelstrom.spi;

import org.jspecify.annotations.NullMarked;
