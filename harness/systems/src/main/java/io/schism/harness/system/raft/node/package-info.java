/**
 * The code that runs inside a node. {@link io.schism.harness.system.raft.node.RaftNode} starts an Apache Ratis server
 * with a replicated key-value store and opens a client port.
 */
@NullMarked
package io.schism.harness.system.raft.node;

import org.jspecify.annotations.NullMarked;
