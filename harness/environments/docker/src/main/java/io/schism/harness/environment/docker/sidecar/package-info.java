/**
 * A node's sidecar ({@link io.schism.harness.environment.docker.sidecar.Sidecar}) and the long-running programs in it
 * ({@link io.schism.harness.environment.docker.sidecar.ExecSession}).
 */
@NullMarked
package io.schism.harness.environment.docker.sidecar;

import org.jspecify.annotations.NullMarked;
