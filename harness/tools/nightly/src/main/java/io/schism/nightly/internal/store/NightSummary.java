package io.schism.nightly.internal.store;

import io.schism.nightly.internal.format.EarlierSummary;
import io.schism.nightly.internal.format.SummaryFile;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.store.StoredJson;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What a campaign has told its user. A part is empty if a cache has not kept it, or if it is damaged. Immutable. */
public record NightSummary(Optional<String> status, Optional<List<BugWarning>> knownBugs) {
    private static final NightSummary MISSING = new NightSummary(Optional.empty(), Optional.empty());

    public static NightSummary read(CampaignDirectory campaign) {
        try {
            return StoredJson.readFile(campaign.path().resolve(EarlierSummary.NAME), EarlierSummary.class)
                    .map(stored -> new NightSummary(
                            Optional.ofNullable(stored.verdict()),
                            Optional.ofNullable(stored.knownBugs())
                                    .map(bugs -> bugs.stream()
                                            .map(NightSummary::warning)
                                            .toList())))
                    .orElse(MISSING);
        } catch (RunStoreException _) {
            return MISSING;
        }
    }

    private static BugWarning warning(SummaryFile.Listed stored) {
        return new BugWarning(
                stored.id(),
                Stream.of(ClientHarm.values())
                        .filter(harm -> harm.id().equals(stored.harm()))
                        .findFirst());
    }
}
