package io.schism.core.spi.options;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TargetedSettingsTest {
    @ParameterizedTest
    @CsvSource({"3, 8, 0, 100", "3, 2, 0, 150", "3, 2, 0.5, 300", "3, 2, 1, 1000", "50, 2, 0, 1000"})
    void lengthensTheElectionTimeoutOnACrowdedMachine(int nodes, int cores, double pressure, long millis) {
        assertThat(TargetedSettings.electionTimeout(nodes, cores, pressure)).hasMillis(millis);
    }
}
