/** Schedules, which are lists of steps, and their file format. */
@NullMarked
package io.schism.explore.internal.schedule;

import org.jspecify.annotations.NullMarked;
