package io.schism.nightly.internal.budget;

import io.schism.nightly.internal.format.ShardFile;
import io.schism.nightly.internal.plan.StoredPlan;
import io.schism.nightly.internal.store.CampaignContents;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.results.spi.store.StoredJson;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The progress of one shard of a campaign. Stored in the campaign's directory, so that a resumed campaign keeps to its
 * budget and merging the shards reveals any that are missing. Immutable.
 *
 * @param part the shard number, starting at 1
 * @param parts the number of shards
 * @param spentMs the elapsed time in milliseconds
 * @param missing a description of the unfinished work; empty if there is none
 * @param resumable whether the shard is still running or was interrupted, as opposed to having reached its end
 * @param plan the {@linkplain StoredPlan#digest digest} of the plan that the shard follows
 * @param shortBudget whether its budget makes the campaign {@linkplain TimeBudget#isShort short}
 */
public record CampaignShard(
        int part, int parts, long spentMs, String missing, boolean resumable, String plan, boolean shortBudget) {
    public static final String FILE = ShardFile.NAME;

    Duration spent() {
        return Duration.ofMillis(spentMs);
    }

    /** Returns a copy that gives the reason why the shard did not reach its end. */
    public CampaignShard interrupted(String reason) {
        return new CampaignShard(part, parts, spentMs, reason, true, plan, shortBudget);
    }

    /** Stores the progress, with what the campaign holds. Call this after writing its other records. */
    public void write(CampaignDirectory campaign) {
        new CampaignContents(campaign)
                .state(new ShardFile(part, parts, spentMs, missing, resumable, plan, shortBudget, null));
    }

    /** Reads the progress from a campaign's directory; empty if none is stored. */
    public static Optional<CampaignShard> read(Path campaign) {
        return StoredJson.readFile(campaign.resolve(FILE), ShardFile.FORMAT)
                .map(file -> new CampaignShard(
                        file.part(),
                        file.parts(),
                        file.spentMs(),
                        file.missing(),
                        file.resumable(),
                        file.plan(),
                        file.shortBudget()));
    }
}
