/** Mounts a file system that injects faults over each node's data. */
@NullMarked
package io.schism.linux.spi.disk;

import org.jspecify.annotations.NullMarked;
