/**
 * Pure, seeded operation generators, modeled on Jepsen's. A {@link io.schism.workloads.generate.Generator} is an
 * immutable value that is polled with a {@link io.schism.workloads.generate.Context} (time, free threads and
 * randomness) and notified of every event. {@link io.schism.workloads.generate.Generators} creates and combines them.
 */
@NullMarked
package io.schism.workloads.generate;

import org.jspecify.annotations.NullMarked;
