package io.schism.nightly.internal.triage;

import io.schism.nightly.internal.format.StoredSamples;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ReferenceTrialsTest {
    @Test
    void choiceKeepsItsKeys() throws IOException {
        StoredSamples.assertKeepsKeys("{\"excerpt\":true}", ReferenceTrials.Choice.FORMAT);
    }
}
