/**
 * The {@code ratis} system: a built-in key-value store based on Apache Ratis. The entry point is
 * {@link io.schism.ratis.internal.RatisProvider}. The code that runs inside a node is in {@link io.schism.ratis.spi.node}.
 */
@NullMarked
package io.schism.ratis.internal;

import org.jspecify.annotations.NullMarked;
