/**
 * What a system implements to run in lock-step. A Java Raft library implements {@link io.schism.lockstep.EmbeddedLibrary}
 * and {@link io.schism.lockstep.EmbeddedNode}; a native server needs a {@link io.schism.lockstep.LockStep.Driver}.
 */
@NullMarked
package io.schism.lockstep;

import org.jspecify.annotations.NullMarked;
