/**
 * What a cluster did over time: {@link io.schism.results.cluster.Diagram} is the model that {@code cluster.js} draws, {@link
 * io.schism.results.cluster.RunDiagram} makes it from a run, {@link io.schism.results.cluster.Cause} says why a contradiction came about,
 * {@link io.schism.results.cluster.Exposures} and {@link io.schism.results.cluster.NearMisses} what a run has put to the test.
 */
@NullMarked
package io.schism.results.cluster;

import org.jspecify.annotations.NullMarked;
