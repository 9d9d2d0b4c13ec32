/**
 * Deterministic fault scheduling. {@link io.schism.nemesis.schedule.Schedule} turns
 * {@link io.schism.nemesis.schedule.AvailableFaults}, {@link io.schism.nemesis.schedule.ScheduleOptions} and a seed
 * into a {@link io.schism.nemesis.schedule.Plan}, which can be saved and replayed.
 */
@NullMarked
package io.schism.nemesis.schedule;

import org.jspecify.annotations.NullMarked;
