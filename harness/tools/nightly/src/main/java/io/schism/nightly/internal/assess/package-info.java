/**
 * Decides a campaign's verdict from its stored runs, the baseline and earlier campaigns. Start at {@link
 * CampaignAssessment}.
 */
@NullMarked
package io.schism.nightly.internal.assess;

import org.jspecify.annotations.NullMarked;
