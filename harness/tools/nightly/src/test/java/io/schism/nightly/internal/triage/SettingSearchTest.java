package io.schism.nightly.internal.triage;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.run.Replayer;
import io.schism.results.spi.verdict.ReferenceEvidence.OfSettings.Outcome;
import io.schism.results.spi.verdict.Trials;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SettingSearchTest {
    private static final List<Integer> TEN = IntStream.range(0, 10).boxed().toList();

    private int trials;
    private int maxTrials = 100;

    @Test
    void findsEachOfTenSettingsInAtMostTenTrials() {
        for (int culprit : TEN) {
            trials = 0;
            assertThat(search(kept -> kept.contains(culprit), List.of()).needed())
                    .containsExactly(culprit);
            assertThat(trials).isLessThanOrEqualTo(10);
        }
    }

    @Test
    void rightGuessTakesFourTrials() {
        assertThat(search(kept -> kept.contains(7), List.of(7)))
                .isEqualTo(
                        new SettingSearch.Answer<>(Outcome.NEEDS_OWN, List.of(7), new Trials(2, 2), new Trials(0, 2)));
        assertThat(trials).isEqualTo(4);
    }

    @Test
    void wrongGuessIsNotNamed() {
        assertThat(search(kept -> kept.contains(7), List.of(2)).needed()).containsExactly(7);
    }

    @Test
    void namesSettingsThatAreNeededTogether() {
        assertThat(search(kept -> kept.containsAll(Set.of(2, 8)), List.of()).needed())
                .containsExactly(2, 8);
    }

    @Test
    void failureThatRecursWithoutSettingsNeedsNone() {
        assertThat(search(_ -> true, List.of(7)).outcome()).isEqualTo(Outcome.NEEDS_NONE);
    }

    @Test
    void failureThatNeverRecursIsTooRare() {
        assertThat(search(_ -> false, List.of()).outcome()).isEqualTo(Outcome.TOO_RARE);
        assertThat(trials).isEqualTo(3);
    }

    @Test
    void oneRecurrenceNamesNothing() {
        assertThat(search(_ -> trials == 1, List.of(7)).outcome()).isEqualTo(Outcome.TOO_RARE);
    }

    @Test
    void rarelyBlamesASettingForAFlakyFailure() {
        SplittableRandom random = new SplittableRandom(1);
        for (double rate : List.of(0.1, 0.3, 0.5, 0.8)) {
            long blamed = IntStream.range(0, 1000)
                    .peek(_ -> trials = 0)
                    .filter(_ ->
                            search(_ -> random.nextDouble() < rate, List.of()).outcome() == Outcome.NEEDS_OWN)
                    .count();
            assertThat(blamed)
                    .as("at a rate of %s", rate)
                    .isLessThan(100); // two trials each way leave 1 in 16 at a rate of 0.5
        }
    }

    @Test
    void saysThatTheTimeRanOut() {
        maxTrials = 3;

        assertThat(search(kept -> kept.contains(7), List.of(7)).outcome()).isEqualTo(Outcome.OUT_OF_TIME);
    }

    @Test
    void doesNotBlameASettingWithoutWhichNoTrialIsConclusive() {
        SettingSearch<Integer> search = new SettingSearch<>(
                TEN,
                kept -> !kept.contains(1)
                        ? Replayer.Finding.INCONCLUSIVE
                        : kept.contains(5) ? Replayer.Finding.FAILED : Replayer.Finding.PASSED,
                () -> true,
                SettingSearch.TO_NAME);

        assertThat(search.run(List.of()).needed()).containsExactly(5);
    }

    private SettingSearch.Answer<Integer> search(Predicate<Set<Integer>> fails, List<Integer> guess) {
        return new SettingSearch<>(
                        TEN,
                        kept -> {
                            trials++;
                            return fails.test(kept) ? Replayer.Finding.FAILED : Replayer.Finding.PASSED;
                        },
                        () -> trials < maxTrials,
                        SettingSearch.TO_NAME)
                .run(guess);
    }
}
