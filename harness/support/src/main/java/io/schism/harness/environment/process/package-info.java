/**
 * Starts, signals and inspects local processes. {@link io.schism.harness.environment.process.Shell} starts scripts
 * detached from the terminal, {@link io.schism.harness.environment.process.Signals} sends signals without forking,
 * {@link io.schism.harness.environment.process.ProcessTable} reports process states, and
 * {@link io.schism.harness.environment.process.LineProcess} runs a helper process that exits with the harness.
 */
@NullMarked
package io.schism.harness.environment.process;

import org.jspecify.annotations.NullMarked;
