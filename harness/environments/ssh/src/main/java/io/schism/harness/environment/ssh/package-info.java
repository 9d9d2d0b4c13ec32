/**
 * Runs nodes on the user's own hosts through the {@code ssh} client; see
 * {@link io.schism.harness.environment.ssh.SshEnvironment}. On each host a reaper, implemented in {@code machine.sh},
 * cleans up when the harness stops sending heartbeats.
 */
@NullMarked
package io.schism.harness.environment.ssh;

import org.jspecify.annotations.NullMarked;
