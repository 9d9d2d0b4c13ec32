package io.schism.results.store;

/**
 * Marks the record that represents one run in a campaign's log, so that {@link Json} can translate the keys of earlier
 * releases without depending on the campaign package.
 */
public interface CampaignRecord {}
