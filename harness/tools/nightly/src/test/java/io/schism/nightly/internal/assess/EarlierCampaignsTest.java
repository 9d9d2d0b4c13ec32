package io.schism.nightly.internal.assess;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nightly.internal.store.CampaignDirectory;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EarlierCampaignsTest {

    @Test
    void reportsADamagedCampaignAndReadsTheOthers(@TempDir Path runs) {
        CampaignDirectory.named(runs, "2026-01-01").write("campaign.jsonl", "");
        CampaignDirectory.named(runs, "2026-01-02").write("campaign.jsonl", "{\"num\n");

        EarlierCampaigns earlier = EarlierCampaigns.before(CampaignDirectory.named(runs, "2026-01-03"));

        assertThat(earlier.campaigns())
                .extracting(EarlierCampaigns.Campaign::name)
                .containsExactly("2026-01-01");
        assertThat(earlier.warnings()).singleElement().asString().contains("2026-01-02", "damaged at line 1");
    }
}
