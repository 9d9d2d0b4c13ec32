/**
 * Tests user-supplied programs, in any language, that speak the protocol of Maelstrom (jepsen-io/maelstrom): one JSON
 * message per line on standard input and output. The entry point is
 * {@link io.schism.harness.system.maelstrom.MaelstromProvider}.
 */
@NullMarked
package io.schism.harness.system.maelstrom;

import org.jspecify.annotations.NullMarked;
