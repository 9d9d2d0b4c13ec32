/**
 * A key-value state machine and its client, for testing a Raft library without writing either.
 *
 * <p>Each node hands its committed log entries to a {@link io.schism.statemachine.KeyValueStateMachine}. The harness
 * uses a {@link io.schism.statemachine.spi.StateMachineClient}, which needs only a {@link io.schism.statemachine.Transport}
 * that sends bytes to one node. {@link io.schism.statemachine.TcpServer} and
 * {@link io.schism.statemachine.spi.TcpTransport} are a ready pair for nodes that have no client protocol of their own.
 */
@NullMarked
package io.schism.statemachine;

import org.jspecify.annotations.NullMarked;
