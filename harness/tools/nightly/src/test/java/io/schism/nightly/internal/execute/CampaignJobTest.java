package io.schism.nightly.internal.execute;

import io.schism.nightly.internal.format.StoredSamples;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class CampaignJobTest {
    @Test
    void assignmentKeepsItsKeys() throws IOException {
        StoredSamples.assertKeepsKeys(
                StoredSamples.ofKilledCampaign(".assignment.json"), CampaignJob.Assignment.FORMAT);
    }
}
