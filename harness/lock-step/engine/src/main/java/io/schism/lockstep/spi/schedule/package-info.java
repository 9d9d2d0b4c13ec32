/** Schedules, which are lists of steps, and their file format. */
@NullMarked
package io.schism.lockstep.spi.schedule;

import org.jspecify.annotations.NullMarked;
