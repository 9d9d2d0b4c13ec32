/**
 * Reports on one run: {@link io.schism.results.spi.report.Report} as HTML, {@code EvidencePage} as
 * HTML for a standalone history, {@link io.schism.results.spi.report.ConsoleSummary} for the terminal, and
 * {@link io.schism.results.spi.report.JunitXml} for CI.
 */
@NullMarked
package io.schism.results.spi.report;

import org.jspecify.annotations.NullMarked;
