/** Decodes the peer traffic of SOFAJRaft over its default transport, Bolt. */
@NullMarked
package io.schism.wire.spi.sofajraft;

import org.jspecify.annotations.NullMarked;
