/**
 * The replicated state of a node ({@link io.schism.harness.system.raft.store.KeyValueStore}) and the messages that
 * clients exchange with it ({@link io.schism.harness.system.raft.store.Request} and
 * {@link io.schism.harness.system.raft.store.Reply}, encoded by {@link io.schism.harness.system.raft.store.Wire}).
 */
@NullMarked
package io.schism.harness.system.raft.store;

import org.jspecify.annotations.NullMarked;
