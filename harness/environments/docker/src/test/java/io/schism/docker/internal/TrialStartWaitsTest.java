package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrialStartWaitsTest {
    @ParameterizedTest
    @CsvSource({"asleep, true", "working, false"})
    void timeoutProvesSomethingOnlyAboutContainerThatSleeps(String container, boolean conclusive) {
        try (TrialStartWaits waits = new TrialStartWaits(line -> {}, "working"::equals)) {
            waits.begin("waiting", Duration.ofMinutes(1)).giveUp(List.of("asleep", container));
            waits.begin("waiting again", Duration.ofMinutes(1)).giveUp(List.of("asleep"));

            assertThat(waits.areConclusive()).isEqualTo(conclusive);
        }
    }

    @Test
    void timeoutProvesNothingWhileAnotherContainerWorks() {
        try (TrialStartWaits waits = new TrialStartWaits(_ -> {}, "server"::equals)) {
            waits.watch(List.of("job", "server"));
            waits.begin("waiting", Duration.ofMinutes(1)).giveUp(List.of());
            assertThat(waits.areConclusive()).isTrue();

            waits.begin("waiting", Duration.ofMinutes(1)).giveUp(List.of("job"));
            assertThat(waits.areConclusive()).isFalse();
        }
    }

    @Test
    void saysWhatItWaitsForAndForHowLong() {
        try (TrialStartWaits waits = new TrialStartWaits(line -> {}, any -> false)) {
            assertThat(waits.begin("pulling store", Duration.ofMinutes(1)).status())
                    .matches("trial start: pulling store \\(\\d+ s of at most 60 s\\)");
        }
    }
}
