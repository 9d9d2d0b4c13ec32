/**
 * The simulated network for nodes that communicate over standard input and output.
 * {@link io.schism.harness.system.maelstrom.bus.MessageBus} routes and logs all messages between nodes, services and
 * clients, and injects network faults. {@link io.schism.harness.system.maelstrom.bus.NodeClient} sends requests and
 * validates the responses. {@link io.schism.harness.system.maelstrom.bus.ProtocolViolations} collects protocol
 * violations.
 */
@NullMarked
package io.schism.harness.system.maelstrom.bus;

import org.jspecify.annotations.NullMarked;
