package io.schism.checkers.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Guarantee;
import io.schism.checkers.LaterFaults;
import io.schism.checkers.Trials;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import java.util.List;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that each checker detects its seeded bug and never reports the correct store as invalid. */
@Tag(Trials.TAG)
class SeededBugTest {
    private static final int SEEDS = Math.max(20, Trials.of(200));
    private static final int OPERATIONS = 200;

    static List<Scenario> scenarios() {
        return Scenarios.all();
    }

    private static CheckResult check(Scenario scenario, long seed, double bugProbability) {
        return scenario.checker().check(history(scenario, seed, bugProbability), Budget.ofDefaults());
    }

    private static History history(Scenario scenario, long seed, double bugProbability) {
        Store store = scenario.store()
                .create(RandomGeneratorFactory.of("L64X128MixRandom").create(seed + 1_000_000), bugProbability);
        return Clients.run(seed, OPERATIONS, store, scenario.generator(), scenario.finalRequests());
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void neverReportsInvalidForCorrectStore(Scenario scenario) {
        int valid = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            CheckResult result = check(scenario, seed, 0);

            assertThat(result.verdict())
                    .as("%s, seed %d: %s %s", scenario, seed, result.reason(), result.evidence())
                    .isNotEqualTo(Verdict.INVALID);
            if (result.verdict() == Verdict.VALID) {
                assertThat(result.allGuarantees())
                        .as("%s, seed %d", scenario, seed)
                        .isNotEmpty();
            }
            valid += result.verdict() == Verdict.VALID
                            && result.allGuarantees().stream().anyMatch(Guarantee::tested)
                    ? 1
                    : 0;
        }
        assertThat(valid)
                .as("%s: valid verdicts with a checked case, of %d", scenario, SEEDS)
                .isGreaterThan(0);
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void detectsSeededBug(Scenario scenario) {
        int detections = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            CheckResult result = check(scenario, seed, 0.2);

            if (result.verdict() == Verdict.INVALID) {
                detections++;
                assertThat(result.evidence()).as("%s, seed %d", scenario, seed).isNotEmpty();
                assertThat(result.reason()).isNotBlank();
                if (detections <= Trials.ofSlow(2)) {
                    LaterFaults.assertKeepViolations(scenario.checker(), history(scenario, seed, 0.2));
                }
            }
        }
        assertThat(detections).as("%s: detections of %d", scenario, SEEDS).isGreaterThan(SEEDS * 8 / 10);
    }
}
