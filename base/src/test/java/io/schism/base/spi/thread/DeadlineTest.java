package io.schism.base.spi.thread;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(300)
final class DeadlineTest {
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
    private static final Duration PERIOD = Duration.ofMillis(1);

    private final AtomicInteger polls = new AtomicInteger();

    @ParameterizedTest
    @ValueSource(longs = {0, -1, Long.MIN_VALUE})
    void pollsOnceWhenTheTimeIsNotPositive(long seconds) {
        Deadline deadline = Deadline.after(Duration.ofSeconds(seconds));

        assertThat(deadline.passed()).isTrue();
        assertThat(deadline.remaining()).isZero();
        assertThat(deadline.poll(polls::incrementAndGet, count -> false, FOREVER))
                .isEqualTo(1);
        assertThat(deadline.await(() -> true, FOREVER)).isTrue();
    }

    @Test
    void pollsUntilTheConditionHoldsWhenTheTimeOverflowsNanoseconds() {
        Deadline deadline = Deadline.after(FOREVER);

        assertThat(deadline.poll(polls::incrementAndGet, count -> count == 3, PERIOD))
                .isEqualTo(3);
        assertThat(deadline.passed()).isFalse();
    }

    @Test
    void givesUpOnlyAfterTheDeadline() {
        Deadline deadline = Deadline.after(PERIOD.multipliedBy(5));

        assertThat(deadline.await(() -> false, PERIOD)).isFalse();
        assertThat(deadline.passed()).isTrue();
    }

    @Test
    void returnsTheLastValueAndKeepsTheFlagWhenInterrupted() {
        Thread.currentThread().interrupt();

        int last = Deadline.after(FOREVER).poll(polls::incrementAndGet, count -> false, FOREVER);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(last).isEqualTo(1);
    }
}
