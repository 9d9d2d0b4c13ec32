/**
 * The code that runs inside a node. {@link io.schism.ratis.spi.node.RatisNode} starts an Apache Ratis server
 * with a replicated key-value store and opens a client port.
 */
@NullMarked
package io.schism.ratis.spi.node;

import org.jspecify.annotations.NullMarked;
