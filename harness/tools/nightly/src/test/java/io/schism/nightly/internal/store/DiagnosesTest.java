package io.schism.nightly.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.results.spi.spec.Need;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiagnosesTest {
    @Test
    void undiagnosedFailureNeedsWhatTheFaultsOfItsRunDeclare() {
        List<String> faults = List.of("memory@one", "disk:hung", "idle:catch-up", "stutter@one");
        CampaignRun run = SampleRuns.run(1, "", false, faults, SampleRuns.LOST);

        assertThat(Diagnoses.of(run, SampleRuns.LOST).needs().faults())
                .containsExactlyInAnyOrder(Need.RESTART, Need.SLOW_DISK, Need.IDLE_CLIENTS, Need.CUSTOM_FAULT);
    }
}
