package io.schism.harness.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RunProcessTest {
    @Test
    void timeoutGrowsWithTimeLimit() {
        assertThat(RunProcess.timeout(List.of("test", "--time-limit", "3600s", "--json")))
                .isEqualTo(Duration.ofMinutes(70));
        assertThat(RunProcess.timeout(List.of("test", "--json"))).isEqualTo(Duration.ofMinutes(10));
    }
}
