/**
 * The messages that clients exchange with a node: {@link io.schism.harness.system.ratis.store.Request} and
 * {@link io.schism.harness.system.ratis.store.Reply}, encoded by {@link io.schism.harness.system.ratis.store.Wire}.
 */
@NullMarked
package io.schism.harness.system.ratis.store;

import org.jspecify.annotations.NullMarked;
