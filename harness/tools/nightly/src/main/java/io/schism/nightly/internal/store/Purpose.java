package io.schism.nightly.internal.store;

import io.schism.results.spi.format.CampaignLine;

/** Why a campaign made a run. A retry has the same purpose as the attempt that it repeats. Immutable. */
public sealed interface Purpose {
    /**
     * Replays a regression file on one target.
     *
     * @param sha256 the digest of the file, so that a resumed campaign plays an edited file again; empty for a
     *     directory
     */
    record Regression(String target, String file, String sha256) implements Purpose {}

    /**
     * Executes an entry of the campaign's plan.
     *
     * @param number its position in the plan, counted from 1
     */
    record Planned(int number) implements Purpose {}

    /** Returns the purpose that a file states. */
    static Purpose of(CampaignLine.Purpose stored) {
        return switch (stored) {
            case CampaignLine.Canary _ -> throw new IllegalArgumentException("the line of a canary is no run");
            case CampaignLine.Regression it -> new Regression(it.target(), it.file(), it.sha256());
            case CampaignLine.Planned it -> new Planned(it.number());
        };
    }

    /** The inverse of {@link #of}. */
    static CampaignLine.Purpose stored(Purpose purpose) {
        return switch (purpose) {
            case Regression it -> new CampaignLine.Regression(it.target, it.file, it.sha256);
            case Planned it -> new CampaignLine.Planned(it.number);
        };
    }
}
