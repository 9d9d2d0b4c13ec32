package io.schism.nemesis.internal.clock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.FaultException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class StrobeClockTest {

    private final AtomicInteger attempts = new AtomicInteger();

    @Test
    void repeatsAJumpThatAnotherFaultHasBlocked() {
        StrobeClock.jump(failing(1), Duration.ZERO);

        assertThat(attempts).hasValue(2);
    }

    @Test
    void failsIfTheClockStillDoesNotJump() {
        assertThatThrownBy(() -> StrobeClock.jump(failing(2), Duration.ZERO)).isInstanceOf(FaultException.class);
    }

    private Runnable failing(int times) {
        return () -> {
            if (attempts.incrementAndGet() <= times) {
                throw new FaultException("did not stop");
            }
        };
    }
}
