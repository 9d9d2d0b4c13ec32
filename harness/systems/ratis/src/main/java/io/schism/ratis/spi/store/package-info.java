/**
 * The messages that clients exchange with a node: {@link io.schism.ratis.spi.store.Request} and
 * {@link io.schism.ratis.spi.store.Reply}, encoded by {@link io.schism.ratis.spi.store.Wire}.
 */
@NullMarked
package io.schism.ratis.spi.store;

import org.jspecify.annotations.NullMarked;
