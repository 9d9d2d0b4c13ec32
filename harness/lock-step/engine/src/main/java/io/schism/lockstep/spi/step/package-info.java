/** The system calls and {@code /proc} files with which a process is run one step at a time. */
@NullMarked
package io.schism.lockstep.spi.step;

import org.jspecify.annotations.NullMarked;
