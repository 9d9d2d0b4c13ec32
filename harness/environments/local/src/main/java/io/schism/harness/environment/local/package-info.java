/**
 * Runs nodes as child processes on loopback. {@link io.schism.harness.environment.local.LocalEnvironment} needs only a
 * JDK and a shell, without root or containers. All traffic passes through
 * {@link io.schism.harness.environment.local.proxy.LinkProxy}. A reaper process kills the nodes if the harness dies.
 */
@NullMarked
package io.schism.harness.environment.local;

import org.jspecify.annotations.NullMarked;
