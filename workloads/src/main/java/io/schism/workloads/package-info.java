/**
 * Defines workloads. A {@link io.schism.workloads.Workload} bundles a generator, a client and checkers, and is
 * configured by {@link io.schism.workloads.WorkloadOptions}.
 */
@NullMarked
package io.schism.workloads;

import org.jspecify.annotations.NullMarked;
