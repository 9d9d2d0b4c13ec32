/**
 * A node's sidecar ({@link io.schism.harness.environment.docker.pod.Pod}) and the long-running programs in it
 * ({@link io.schism.harness.environment.docker.pod.ExecSession}).
 */
@NullMarked
package io.schism.harness.environment.docker.pod;

import org.jspecify.annotations.NullMarked;
