/**
 * Cluster state over time. {@link io.schism.results.cluster.Diagram} is the model that {@code cluster.js} draws, and
 * {@link io.schism.results.cluster.RunDiagram} builds it from a run. {@link io.schism.results.cluster.Cause} explains
 * violations. {@link io.schism.results.cluster.CoverageChecker} and {@link io.schism.results.cluster.NearMisses}
 * measure a run's coverage.
 */
@NullMarked
package io.schism.results.cluster;

import org.jspecify.annotations.NullMarked;
