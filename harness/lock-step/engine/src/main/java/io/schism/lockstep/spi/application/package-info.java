/** What an embedded node needs to run a user's state machine. */
@NullMarked
package io.schism.lockstep.spi.application;

import org.jspecify.annotations.NullMarked;
