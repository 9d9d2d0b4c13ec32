/**
 * Reports on one run: {@link io.schism.results.report.Report} as HTML, {@link io.schism.results.report.EvidencePage} as
 * HTML for a standalone history, {@link io.schism.results.report.ConsoleSummary} for the terminal, and
 * {@link io.schism.results.report.JunitXml} for CI.
 */
@NullMarked
package io.schism.results.report;

import org.jspecify.annotations.NullMarked;
