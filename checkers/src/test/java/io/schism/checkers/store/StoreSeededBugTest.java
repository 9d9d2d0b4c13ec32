package io.schism.checkers.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.LaterFaults;
import io.schism.checkers.Trials;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.store.SimulatedStore.Bug;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Seeded-bug test: every bug of the simulated store is detected and named, and the control runs are valid. */
class StoreSeededBugTest {
    private static CheckResult check(Bug bug, long seed) {
        return new StoreChecker().check(Simulation.run(bug, seed, 4_000), Budget.ofDefaults());
    }

    @Test
    void reportsValidForCorrectStore() {
        for (long seed = 0; seed < Trials.ofSlow(100); seed++) {
            CheckResult result = check(Bug.NONE, seed);
            assertThat(result.verdict())
                    .as("seed %d: %s %s", seed, result.reason(), result.evidence())
                    .isEqualTo(Verdict.VALID);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void detectsAndNamesEverySeededBug(Bug bug) {
        boolean named = LongStream.range(0, 20)
                .mapToObj(seed -> check(bug, seed))
                .anyMatch(result -> result.verdict() == Verdict.INVALID
                        && result.details().get("anomalies") instanceof Map<?, ?> anomalies
                        && bug.titles.stream().anyMatch(anomalies::containsKey));

        assertThat(named).isTrue();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Tag("slow")
    void detectsEverySeededBugInAtLeastHalfOfTheRuns(Bug bug) {
        Set<String> titles = new TreeSet<>();
        int detected = 0;
        for (long seed = 0; seed < 20; seed++) {
            CheckResult result = check(bug, seed);
            detected += result.verdict() == Verdict.INVALID ? 1 : 0;
            assertThat(result.evidence())
                    .allSatisfy(evidence -> assertThat(evidence.operations()).isNotEmpty());
            if (result.details().get("anomalies") instanceof Map<?, ?> anomalies) {
                anomalies.keySet().forEach(title -> titles.add(String.valueOf(title)));
            }
        }
        // Bugs trigger at random, so a run may end before its bug has triggered.
        assertThat(detected).isGreaterThanOrEqualTo(10);
        assertThat(titles).containsAnyElementsOf(bug.titles);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void laterFaultsRemoveNoViolation(Bug bug) {
        History failing = LongStream.range(0, 2_000)
                .mapToObj(seed -> Simulation.run(bug, seed, 300))
                .filter(history ->
                        new StoreChecker().check(history, Budget.ofDefaults()).verdict() == Verdict.INVALID)
                .findFirst()
                .orElseThrow();

        LaterFaults.assertKeepViolations(new StoreChecker(), failing);
    }
}
