/**
 * Starts, signals and inspects local processes. {@link io.schism.process.spi.Shell} starts scripts
 * detached from the terminal, {@link io.schism.process.spi.Signals} sends signals without forking,
 * {@link io.schism.process.spi.ProcessTable} reports process states, and
 * {@link io.schism.process.spi.LineProcess} runs a helper process that exits with the harness.
 */
@NullMarked
package io.schism.process.internal;

import org.jspecify.annotations.NullMarked;
