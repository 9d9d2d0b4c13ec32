package io.schism.checkers.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Trials;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.txn.DependencyCycle.Order;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares {@link ListAppend} with a brute-force implementation on many small random histories. */
@Tag(Trials.TAG)
class ListAppendDifferentialTest {
    private static final int HISTORIES = Trials.of(10_000);
    private static final Budget BUDGET = Budget.ofDefaults();

    static ListAppend checker(Order order, int direct) {
        return new ListAppend(IsolationOptions.builder()
                .consistencyModels(model(order))
                .directEdges(direct)
                .build());
    }

    static String model(Order order) {
        return switch (order) {
            case NONE -> "serializable";
            case PROCESS -> "strong-session-serializable";
            case REALTIME -> "strict-serializable";
        };
    }

    static Set<String> cyclesIn(CheckResult result) {
        Map<?, ?> counts = (Map<?, ?>) Objects.requireNonNull(result.details().get("counts"), result.reason());
        return counts.keySet().stream()
                .map(String::valueOf)
                .filter(name -> name.startsWith("G") && !name.equals("G1a") && !name.equals("G1b"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @ParameterizedTest
    @EnumSource(Order.class)
    @Tag("slow")
    void findsSameCycleClassesAsBruteForce(Order order) {
        compare(order, order == Order.PROCESS ? 64 : 0, 0, HISTORIES);
    }

    private static void compare(Order order, int direct, long from, long to) {
        for (long seed = from; seed < to; seed++) {
            History history = RandomHistory.lists(seed, 5, true, seed % 2 == 0);

            CheckResult result = checker(order, direct).check(history, BUDGET);

            Set<String> naive = NaiveIsolation.listCycles(history, order);
            assertThat(Lattice.impliedBy(cyclesIn(result)))
                    .as("seed %d: %s", seed, history.operations())
                    .isEqualTo(Lattice.impliedBy(naive));
        }
    }

    @Tag("soak")
    @ParameterizedTest
    @EnumSource(Order.class)
    void findsSameCycleClassesAsBruteForceInSoakRun(Order order) {
        compare(order, 0, HISTORIES, 100_000);
    }

    @Test
    void neverReportsInvalidForStrictSerializableHistory() {
        for (long seed = 0; seed < HISTORIES; seed++) {
            History history = RandomHistory.lists(seed, 4, true, false);

            CheckResult result = checker(Order.REALTIME, 0).check(history, BUDGET);

            if (NaiveIsolation.strictSerializable(history, true)) {
                assertThat(result.verdict())
                        .as("seed %d: %s %s", seed, result.reason(), history.operations())
                        .isNotEqualTo(Verdict.INVALID);
            }
        }
    }

    @Test
    void matchesBruteForceWhenFinalReadCoversAllKeys() {
        int valid = 0;
        for (long seed = 0; seed < HISTORIES; seed++) {
            History history = RandomHistory.lists(seed, 4, false, true);

            CheckResult result = checker(Order.REALTIME, 0).check(history, BUDGET);

            boolean serializable = NaiveIsolation.strictSerializable(history, true);
            valid += serializable ? 1 : 0;
            assertThat(result.verdict())
                    .as("seed %d: %s %s", seed, result.reason(), history.operations())
                    .isEqualTo(serializable ? Verdict.VALID : Verdict.INVALID);
        }
        assertThat(valid).isBetween(HISTORIES / 50, HISTORIES * 9 / 10);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 12})
    @Tag("slow")
    void evidenceAloneReproducesAnomaly(int maxTransactions) {
        for (long seed = 0; seed < HISTORIES / 5; seed++) {
            History history = RandomHistory.lists(seed, maxTransactions, true, seed % 3 == 0);
            CheckResult result = checker(Order.REALTIME, 0).check(history, BUDGET);
            for (Evidence evidence : result.evidence()) {
                CheckResult again = checker(Order.REALTIME, 64).check(History.of(evidence.operations()), BUDGET);

                assertThat((Map<?, ?>) again.details().get("counts"))
                        .as("seed %d: %s", seed, evidence)
                        .satisfies(counts -> assertThat(counts.keySet().stream()
                                        .map(String::valueOf)
                                        .toList())
                                .containsAnyElementsOf(Lattice.implying(
                                        Set.of(evidence.anomaly().id()))));
            }
        }
    }
}
