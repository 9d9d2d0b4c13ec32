/**
 * Shortcuts for testing your own system, built on {@link io.schism.harness.system.Database}. Extend
 * {@code ProcessCluster} if Schism should start your nodes, or implement {@link io.schism.harness.custom.Cluster} if
 * they start themselves. Both send operations through a {@link io.schism.harness.custom.ClusterClient}.
 */
@NullMarked
package io.schism.harness.custom;

import org.jspecify.annotations.NullMarked;
