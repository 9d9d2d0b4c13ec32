/** The state of an episode. {@code SteppedCluster} changes it, and {@code ClusterState} shows it. Knows no system. */
@NullMarked
package io.schism.lockstep.spi.engine.cluster;

import org.jspecify.annotations.NullMarked;
