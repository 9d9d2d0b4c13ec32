package io.schism.core.spi.verdict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import io.schism.results.spi.verdict.Trials;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Computes the error rates exactly, from the probability of every sequence of trials. */
class StatusRuleTest {
    private static final int ROUNDS = 30;

    @Test
    void decidesWithoutTrials() {
        assertThat(StatusRule.of(new ReferenceEvidence.NoReference())).isEqualTo(Status.NEW);
        assertThat(StatusRule.of(new ReferenceEvidence.SameBuild())).isEqualTo(Status.OLD);
        assertThat(StatusRule.of(new ReferenceEvidence.KnownInReference())).isEqualTo(Status.OLD);
        assertThat(StatusRule.of(new ReferenceEvidence.Reproduced())).isEqualTo(Status.OLD);
        assertThat(StatusRule.of(ReferenceEvidence.Sampled.PENDING)).isEqualTo(Status.UNDECIDED);
    }

    @Test
    void baselineAcceptsEverythingButARegression() {
        assertThat(StatusRule.of(true, new ReferenceEvidence.NoReference())).isEqualTo(Status.ACCEPTED);
        assertThat(StatusRule.of(true, ReferenceEvidence.Sampled.PENDING)).isEqualTo(Status.ACCEPTED);
        assertThat(StatusRule.of(true, new ReferenceEvidence.Regression("fixed")))
                .isEqualTo(Status.NEW);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 0, 5, false, UNDECIDED",
        "4, 0, 4, false, UNDECIDED",
        "5, 0, 5, false, NEW",
        "5, 0, 5, true, NEW",
        "1, 1, 1, false, UNDECIDED",
        "2, 2, 2, false, OLD",
        "4, 1, 5, false, UNDECIDED",
        "9, 1, 10, false, NEW",
        "0, 0, 30, false, UNDECIDED",
        "0, 0, 3, true, UNDECIDED",
        "0, 0, 4, true, OLD",
        "900, 900, 20000, false, OLD",
        "1800, 900, 20000, false, NEW"
    })
    void comparesRates(int onBuild, int onReference, int played, boolean seen, Status expected) {
        assertThat(StatusRule.of(new ReferenceEvidence.Sampled(
                        new Trials(onBuild, played), new Trials(onReference, played), seen, 1)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.02, 0.05, 0.13, 0.2, 0.4, 0.5, 0.6, 0.7, 0.9})
    @Tag("slow")
    void equalBuildsAreRarelyNewWhateverTheirFailureRate(double rate) {
        assertRarelyNewInTwentyComparisons(rate);
    }

    @Test
    void equalBuildsAreRarelyNewInAnyOfTwentyComparisons() {
        assertRarelyNewInTwentyComparisons(0.3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4, 100})
    void allShardsTogetherAreRarelyNew(int shards) {
        int step = StatusRule.ordinalStep(shards);
        // Beside each series of trials, there is at most one sum of series, and a search with its own comparisons.
        double ofOneShard = IntStream.rangeClosed(1, 4)
                .flatMap(k -> IntStream.of(k, 2 * k, k + 1, 2 * (k + 1)))
                .mapToDouble(ordinal -> probability(Status.NEW, 0.5, 0.5, false, ordinal * step))
                .sum();

        assertThat(shards * ofOneShard).isLessThan(0.01);
    }

    private static void assertRarelyNewInTwentyComparisons(double rate) {
        double falseAlarms = IntStream.rangeClosed(1, 20)
                .mapToDouble(ordinal -> probability(Status.NEW, rate, rate, false, ordinal))
                .sum();

        assertThat(falseAlarms).isLessThan(0.01);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rareOldFailureDoesNotAbsorbAFrequentNewOne(boolean seen) {
        assertThat(probability(Status.OLD, 0.8, 0.05, seen, 1)).isLessThan(0.01);
        assertThat(probability(Status.NEW, 0.8, 0.05, seen, 1)).isGreaterThan(0.99);
    }

    /** These are the rows of the table in {@code docs/concepts/verdicts.md}. */
    @ParameterizedTest
    @CsvSource({
        "5, 5, 0, 78.0",
        "30, 30, 0.3, 96.3",
        "100, 0, 100, 0",
        "30, 0, 71.9, 0",
        "80, 5, 99.6, 0.4",
        "50, 5, 79.2, 9.3",
        "100, 30, 87.2, 12.8"
    })
    void hasTheDocumentedErrorRates(double build, double reference, double percentNew, double percentOld) {
        assertThat(Stream.of(Status.NEW, Status.OLD)
                        .mapToDouble(status -> 100 * probability(status, build / 100, reference / 100, false, 1))
                        .toArray())
                .containsExactly(new double[] {percentNew, percentOld}, within(0.05));
    }

    @Test
    void rareNewFailureCanPassForOneThatTheReferenceIsKnownToHave() {
        assertThat(probability(Status.OLD, 0.3, 0, true, 1)).isCloseTo(0.38, within(0.005));
    }

    /** Returns the probability of a status, if the builds take turns and the rule is asked after each round. */
    private static double probability(Status sought, double build, double reference, boolean seen, int ordinal) {
        Map<ReferenceEvidence.Sampled, Double> open =
                Map.of(new ReferenceEvidence.Sampled(Trials.NONE, Trials.NONE, seen, ordinal), 1.0);
        double total = 0;
        for (int round = 0; round < ROUNDS; round++) {
            Map<ReferenceEvidence.Sampled, Double> next = new HashMap<>();
            open.forEach((before, weight) -> {
                for (boolean buildFails : List.of(false, true)) {
                    for (boolean referenceFails : List.of(false, true)) {
                        next.merge(
                                new ReferenceEvidence.Sampled(
                                        before.build().plus(buildFails),
                                        before.reference().plus(referenceFails),
                                        seen,
                                        ordinal),
                                weight
                                        * (buildFails ? build : 1 - build)
                                        * (referenceFails ? reference : 1 - reference),
                                Double::sum);
                    }
                }
            });
            open = new HashMap<>();
            for (Map.Entry<ReferenceEvidence.Sampled, Double> state : next.entrySet()) {
                Status status = StatusRule.of(state.getKey());
                if (status == Status.UNDECIDED) {
                    open.put(state.getKey(), state.getValue());
                } else if (status == sought) {
                    total += state.getValue();
                }
            }
        }
        return total;
    }
}
