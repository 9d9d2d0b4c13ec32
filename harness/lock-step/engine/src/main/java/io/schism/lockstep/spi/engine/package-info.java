/** Runs one episode of a cluster in lock-step, and checks it. Knows no system. */
@NullMarked
package io.schism.lockstep.spi.engine;

import org.jspecify.annotations.NullMarked;
