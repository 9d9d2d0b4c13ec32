package io.schism.explore.internal.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ShrinkAllowanceTest {
    private Duration now = Duration.ZERO;
    private final ShrinkAllowance allowance = new ShrinkAllowance(Duration.ofSeconds(30), () -> now.toNanos());

    @Test
    void isSpentByShrinkingAndRefilledBySearching() {
        now = now.plusSeconds(35);
        allowance.charge(Duration.ofSeconds(35));
        assertThat(allowance.available()).isZero();

        now = now.plusSeconds(15);
        assertThat(allowance.available()).hasSeconds(10);

        now = now.plusHours(1);
        assertThat(allowance.available()).hasSeconds(30);
    }
}
