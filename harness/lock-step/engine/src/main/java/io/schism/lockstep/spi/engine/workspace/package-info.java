/** The directories and disks that episodes use in turn. */
@NullMarked
package io.schism.lockstep.spi.engine.workspace;

import org.jspecify.annotations.NullMarked;
