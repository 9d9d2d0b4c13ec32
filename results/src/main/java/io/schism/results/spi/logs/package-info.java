/**
 * Node logs on the run's clock. A system describes its logs with a {@link io.schism.results.spi.logtext.LogFormat}, the
 * environment or the harness records {@link io.schism.results.spi.logs.LogTimes}, and {@link
 * io.schism.results.spi.logs.MergedLog} selects and merges the lines that a report shows.
 */
@NullMarked
package io.schism.results.spi.logs;

import org.jspecify.annotations.NullMarked;
