/** Runs commands in a container or on an SSH host. */
@NullMarked
package io.schism.linux.spi.machine;

import org.jspecify.annotations.NullMarked;
