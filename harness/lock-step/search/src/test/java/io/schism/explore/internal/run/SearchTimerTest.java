package io.schism.explore.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SearchTimerTest {
    private long now;
    private final SearchTimer timer = new SearchTimer(Duration.ofNanos(10), Duration.ofNanos(5), () -> now);

    private boolean hasTimeAt(long time) {
        now = time;
        return timer.hasTime();
    }

    @Test
    void aPauseExtendsTheLimit() {
        timer.pause();
        now = 3;
        timer.resume();

        assertThat(hasTimeAt(12)).isTrue();
        assertThat(hasTimeAt(13)).isFalse();
    }

    @Test
    void expiresDuringAPauseThatIsTooLong() {
        timer.pause();

        assertThat(hasTimeAt(14)).isTrue();
        assertThat(hasTimeAt(15)).isFalse();
    }
}
