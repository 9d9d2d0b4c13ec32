/**
 * Environments in which nodes run. An {@link io.schism.harness.environment.Environment} assigns each node a
 * {@link io.schism.harness.environment.NodeConfig}, starts the command that a
 * {@link io.schism.harness.environment.Launcher} builds, and provides the controls that inject faults.
 */
@NullMarked
package io.schism.harness.environment;

import org.jspecify.annotations.NullMarked;
