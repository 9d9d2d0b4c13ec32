/**
 * Network faults, listed by {@link io.schism.nemesis.network.NetworkFaults}. {@link io.schism.nemesis.network.Shape}
 * computes the links of a partition from the order of the nodes.
 */
@NullMarked
package io.schism.nemesis.network;

import org.jspecify.annotations.NullMarked;
