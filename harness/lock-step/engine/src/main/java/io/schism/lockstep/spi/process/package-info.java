/** The processes of nodes in lock-step: native ones, and virtual ones that share this JVM. */
@NullMarked
package io.schism.lockstep.spi.process;

import org.jspecify.annotations.NullMarked;
