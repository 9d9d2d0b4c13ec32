/** Runs a SOFAJRaft state machine, with or without a server. */
@NullMarked
package io.schism.sofajraft.spi;

import org.jspecify.annotations.NullMarked;
