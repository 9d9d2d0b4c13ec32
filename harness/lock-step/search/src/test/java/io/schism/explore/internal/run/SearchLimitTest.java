package io.schism.explore.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.lockstep.spi.engine.pool.Cutoff;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SearchLimitTest {
    private final AtomicLong now = new AtomicLong();
    private final SearchProgress progress = new SearchProgress(_ -> {});

    @ParameterizedTest
    @CsvSource({"false, 200, 90", "true, 10, 90", "true, 200, 230"})
    void onlyASoftLimitFollowsANeededEpisodeThatIsLate(boolean soft, long lastEpisode, long end) {
        SearchLimit limit = new SearchLimit(Duration.ofNanos(60), soft, now::get);
        Cutoff trials = limit.plus(Duration.ofNanos(30), progress.running());
        now.set(lastEpisode);
        limit.addNeededEpisode();

        now.set(end - 1);
        assertThat(trials.getAsBoolean()).isTrue();
        now.set(end);
        assertThat(trials.getAsBoolean()).isFalse();
    }

    @Test
    void aStopEndsASoftLimit() {
        Cutoff trials = new SearchLimit(Duration.ofNanos(60), true, now::get).plus(Duration.ZERO, progress.running());

        progress.stop();

        assertThat(trials.getAsBoolean()).isFalse();
    }

    @Test
    void theProgressNamesTheEpisodesThatAreNeeded() {
        progress.need(56);

        assertThat(progress.describe()).contains("0 of at least 56 episodes");
    }
}
