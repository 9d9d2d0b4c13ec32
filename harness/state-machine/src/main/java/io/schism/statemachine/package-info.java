/**
 * A key-value state machine, for testing a Raft library without writing one.
 *
 * <p>Each node hands its committed log entries to a {@link io.schism.statemachine.KeyValueStateMachine}. The harness
 * needs only a {@link io.schism.statemachine.Transport} that sends bytes to one node. Nodes that have no client
 * protocol of their own can start a {@link io.schism.statemachine.TcpServer}.
 */
@NullMarked
package io.schism.statemachine;

import org.jspecify.annotations.NullMarked;
