package io.schism.sofajraft.bank;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.application.Application;
import io.schism.core.ClusterTest;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SofaJraftIT {
    @TempDir
    Path runs;

    @Test
    void correctBankPassesInRealTime() {
        inRealTime(JraftBanks.correct())
                .faults("kill@leader")
                .faultInterval(Duration.ofSeconds(4))
                .verify();
    }

    @Test
    void detectsAConsumedBufferInRealTime() {
        assertThatThrownBy(inRealTime(JraftBanks.consuming()).faults("none").timeLimit(Duration.ofSeconds(3))::verify)
                .hasMessageContainingAll("INVALID", "getData().duplicate()");
    }

    private ClusterTest inRealTime(Application<?> bank) {
        return ClusterTest.of(bank).seed(1).timeLimit(Duration.ofSeconds(15)).runs(runs);
    }
}
