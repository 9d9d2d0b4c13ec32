/**
 * Network faults, listed by {@link io.schism.nemesis.internal.network.NetworkFaults}.
 * {@link io.schism.nemesis.internal.network.Shape} computes the links of a partition from the order of the nodes.
 */
@NullMarked
package io.schism.nemesis.internal.network;

import org.jspecify.annotations.NullMarked;
