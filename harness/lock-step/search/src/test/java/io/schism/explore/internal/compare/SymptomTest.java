package io.schism.explore.internal.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.SystemFailure;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SymptomTest {
    @ParameterizedTest
    @CsvSource({
        "INTERNAL_ERROR, false, true",
        "FAILED_RESTART, true,  true",
        "FAILED_RESTART, false, false",
        "CRASH,          true,  false"
    })
    void aFailedRestartThatTheControlHasTooIsTheSameDefect(
            SystemFailure failure, boolean againstControl, boolean expected) {
        Symptom symptom = new Symptom(failure.anomaly("an error in a function"), "");

        assertThat(symptom.identifiesDefect(againstControl)).isEqualTo(expected);
    }
}
