package io.schism.base.spi.thread;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SleepTest {
    @Test
    void returnsTrueWhenUndisturbed() {
        assertThat(Sleep.forTime(Duration.ofMillis(1))).isTrue();
    }

    @Test
    void noticesAnInterruptOnlyWhenTheTimeIsPositive() {
        Thread.currentThread().interrupt();

        boolean zero = Sleep.forTime(Duration.ZERO);
        boolean positive = Sleep.forTime(Duration.ofDays(1));

        assertThat(Thread.interrupted()).isTrue();
        assertThat(zero).isTrue();
        assertThat(positive).isFalse();
    }
}
