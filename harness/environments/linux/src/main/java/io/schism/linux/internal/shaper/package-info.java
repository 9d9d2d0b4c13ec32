/**
 * A program that impairs packets in a node's network namespace, for kernels without netem.
 * {@link io.schism.linux.internal.shaper.Shaper} takes packets from a netfilter queue and delays, duplicates, reorders
 * or corrupts them. It depends on no other Schism package, which keeps its image small.
 */
@NullMarked
package io.schism.linux.internal.shaper;

import org.jspecify.annotations.NullMarked;
