/** The built-in events that start and end faults: role changes, log lines and file operations. */
@NullMarked
package io.schism.nemesis.spi.event;

import org.jspecify.annotations.NullMarked;
