/**
 * Cluster state over time. {@link io.schism.results.spi.cluster.Diagram} is the model that {@code cluster.js} draws,
 * and {@link io.schism.results.spi.cluster.RunDiagram} builds it from a run.
 */
@NullMarked
package io.schism.results.spi.cluster;

import org.jspecify.annotations.NullMarked;
