/**
 * The Java API for testing your own system. Implement {@link io.schism.harness.custom.Cluster} and
 * {@link io.schism.harness.custom.ClusterClient}, then run a {@link io.schism.harness.custom.ClusterTest}.
 */
@NullMarked
package io.schism.harness.custom;

import org.jspecify.annotations.NullMarked;
