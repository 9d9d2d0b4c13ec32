/** The directory of a campaign, and the record of each of its runs. Start at {@link CampaignDirectory}. */
@NullMarked
package io.schism.nightly.internal.store;

import org.jspecify.annotations.NullMarked;
