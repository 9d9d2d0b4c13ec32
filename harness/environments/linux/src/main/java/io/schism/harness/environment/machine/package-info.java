/**
 * Shell access to the container or SSH host that runs a node. See
 * {@link io.schism.harness.environment.machine.Machine}.
 */
@NullMarked
package io.schism.harness.environment.machine;

import org.jspecify.annotations.NullMarked;
