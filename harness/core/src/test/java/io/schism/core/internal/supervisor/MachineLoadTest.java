package io.schism.core.internal.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MachineLoadTest {
    @ParameterizedTest
    @CsvSource({
        "0.8, 0.5,  0.5, 0", // only this process is running
        "0.8, 0.75, 0.5, 0.5",
        "0.8, 1,    0.3, 0.8", // the others take what they get
        "0.2, 1,    0,   0.2",
        "0.8, 1,    1,   0.8",
        "0.8, -1,   0.5, 0.8"
    })
    void capsRecentPressureByTheLoadOfOtherProcesses(double recent, double total, double own, double expected) {
        assertThat(MachineLoad.pressureOfOthers(recent, total, own)).isCloseTo(expected, within(0.001));
    }
}
