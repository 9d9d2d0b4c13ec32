package io.schism.harness.timeouts;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SpreadTest {
    @Test
    void boundsTheMedianOfTwentyTimesByTheSixthAndTheFifteenth() {
        // Ranks from the sign test table for 20 samples at 95% confidence.
        assertThat(upTo(20).interval(50)).hasToString("6 ms to 15 ms");
    }

    @Test
    void saysThatFewTimesDoNotBoundTheNinetiethPercentile() {
        assertThat(upTo(20).interval(90).high()).isEmpty();
        assertThat(upTo(20).interval(90).low()).isPresent();
    }

    @Test
    void countsPercentilesFromBelow() {
        Spread spread = upTo(10);

        assertThat(List.of(spread.median(), spread.percentile(90), spread.longest()))
                .containsExactly(Duration.ofMillis(5), Duration.ofMillis(9), Duration.ofMillis(10));
    }

    private static Spread upTo(int millis) {
        return new Spread(
                IntStream.rangeClosed(1, millis).mapToObj(Duration::ofMillis).toList());
    }
}
