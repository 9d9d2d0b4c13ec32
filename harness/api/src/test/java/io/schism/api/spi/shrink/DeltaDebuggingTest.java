package io.schism.api.spi.shrink;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeltaDebuggingTest {
    private static final List<Integer> ELEMENTS =
            IntStream.range(200, 212).boxed().toList();

    @Test
    void keepsExactlyTheNeededElements() {
        AtomicInteger tests = new AtomicInteger();
        for (int one = 0; one < 12; one++) {
            for (int other = one + 1; other < 12; other++) {
                List<Integer> needed = List.of(ELEMENTS.get(one), ELEMENTS.get(other));

                assertThat(DeltaDebugging.of(ELEMENTS, subset -> {
                            tests.incrementAndGet();
                            return subset.containsAll(needed);
                        }))
                        .isEqualTo(needed);
            }
        }
        // There are 66 pairs. Removing one element at a time would take 12 tests per pair.
        assertThat(tests.get() / 66.0).isLessThan(12);
    }

    @Test
    void returnsEmptyWhenNoElementIsNeeded() {
        assertThat(DeltaDebugging.of(ELEMENTS, subset -> true)).isEmpty();
    }

    @Test
    void removesOneOfTwoEqualElements() {
        assertThat(DeltaDebugging.of(List.of("a", "b", "a"), subset -> subset.contains("a")))
                .containsExactly("a");
    }

    @Test
    void removesAnElementThatOnlyARemovedOneNeeded() {
        List<String> needed = DeltaDebugging.minimal(
                List.of("pause", "resume", "read"),
                subset -> subset.contains("read") && (subset.contains("resume") || !subset.contains("pause")));

        assertThat(needed).containsExactly("read");
    }
}
