package io.schism.harness.nights;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.schedule.PlannedFault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeltaDebuggingTest {
    private static final List<Integer> TWELVE =
            IntStream.range(200, 212).boxed().toList();

    @TempDir
    Path folder;

    @Test
    void keepsWhatIsNeededAndNothingElse() {
        AtomicInteger tests = new AtomicInteger();
        for (int one = 0; one < 12; one++) {
            for (int other = one + 1; other < 12; other++) {
                List<Integer> needed = List.of(TWELVE.get(one), TWELVE.get(other));

                assertThat(DeltaDebugging.of(TWELVE, some -> {
                            tests.incrementAndGet();
                            return some.containsAll(needed);
                        }))
                        .isEqualTo(needed);
            }
        }
        // There are 66 pairs. Removing one element at a time would take 12 tests per pair.
        assertThat(tests.get() / 66.0).isLessThan(12);
    }

    @Test
    void leavesNothingWhenNothingIsNeeded() {
        assertThat(DeltaDebugging.of(TWELVE, some -> true)).isEmpty();
    }

    /** Two of twelve faults are needed, and even with both the run fails only at the given rate. */
    @ParameterizedTest
    @ValueSource(doubles = {0.9, 0.6})
    void findsThemThoughRunsAreChancy(double rate) {
        int right = 0;
        int runs = 0;
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            FailureCheck tries = new FailureCheck(folder.resolve("tries-" + rate + "-" + seed));
            AtomicInteger made = new AtomicInteger();
            List<PlannedFault> faults = IntStream.rangeClosed(1, 12)
                    .mapToObj(id -> new PlannedFault(
                            id, Duration.ofSeconds(id), Duration.ofSeconds(1), "kill", "one", 0, Map.of()))
                    .toList();
            Setup all = new Setup(faults, Map.of(), Map.of());
            List<Integer> left = DeltaDebugging.of(
                            faults,
                            some -> tries.stillFails(all.with(some), rate, () -> {
                                made.incrementAndGet();
                                return some.contains(faults.get(3))
                                        && some.contains(faults.get(8))
                                        && random.nextDouble() < rate;
                            }))
                    .stream()
                    .map(PlannedFault::id)
                    .toList();
            runs += made.get();
            right += left.containsAll(List.of(4, 9)) && left.size() <= 3 ? 1 : 0;
        }

        assertThat(right).isGreaterThanOrEqualTo(30);
        assertThat(runs / 40).isLessThan(70);
    }
}
