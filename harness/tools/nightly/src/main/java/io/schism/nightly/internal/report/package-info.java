/** Presents an assessed campaign on the console, as a page, and in files for CI. Start at {@link CampaignReport}. */
@NullMarked
package io.schism.nightly.internal.report;

import org.jspecify.annotations.NullMarked;
