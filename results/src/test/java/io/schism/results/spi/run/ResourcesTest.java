package io.schism.results.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.results.spi.run.Resources.Sample;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ResourcesTest {
    @Test
    void notesLeakDespiteNoise() {
        assertThat(growth(60, minute -> 100 + 10 * minute + minute % 2 * 30))
                .containsExactly("steady growth of open files: n1 from 260 to 660 (602 per hour)");
    }

    @Test
    void ignoresUsageThatIsBounded() {
        assertThat(growth(60, minute -> 100)).as("constant").isEmpty();
        assertThat(growth(60, minute -> minute < 35 ? 100 : 900)).as("step").isEmpty();
        assertThat(growth(60, minute -> 100 + minute % 7 * 100)).as("sawtooth").isEmpty();
        assertThat(growth(60, minute -> 100 + 10 * Math.min(minute, 40)))
                .as("plateau")
                .isEmpty();
        assertThat(growth(60, minute -> 10_000 + minute)).as("slight").isEmpty();
    }

    @Test
    void ignoresShortRuns() {
        assertThat(growth(4, minute -> 100 + 100 * minute)).isEmpty();
    }

    private static List<String> growth(int minutes, LongUnaryOperator openFiles) {
        return new Resources(LongStream.range(0, minutes * 6L)
                        .mapToObj(step -> new Sample(
                                TimeUnit.SECONDS.toNanos(10 * step),
                                "n1",
                                null,
                                openFiles.applyAsLong(step / 6),
                                null,
                                null))
                        .toList())
                .describeGrowth();
    }
}
