/** Access to another process through {@code /proc}, which clock faults and lock-step share. */
@NullMarked
package io.schism.linux.spi.proc;

import org.jspecify.annotations.NullMarked;
