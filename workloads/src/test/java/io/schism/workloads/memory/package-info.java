/**
 * An in-memory store with seeded bugs, and a deterministic scheduler that runs a workload against it one store call at
 * a time.
 */
@NullMarked
package io.schism.workloads.memory;

import org.jspecify.annotations.NullMarked;
