package io.schism.checkers.linear;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.Trials;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.linear.Thresholds.Effort;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.oracle.BruteForce.TooManyOrdersException;
import io.schism.checkers.oracle.OracleCase;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the verdicts and the evidence of whole checks with an independent oracle. Half of the linearizability checks
 * run with thresholds so low that the algorithms for long and hard histories start at once. A failure prints its seed;
 * use {@code -Dschism.seed=N} to start from it.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
class OracleTest {
    private static final long FIRST_SEED = Long.getLong("schism.seed", 1);
    private static final Budget BUDGET = Budget.ofDefaults().withThreads(1);

    /** The models whose evidence gives its initial state in words, which the oracle cannot start from. */
    private static final List<String> INITIAL_IN_WORDS = List.of("mutex", "fencing-lock", "multi-register");

    static List<String> kinds() {
        List<String> kinds = new ArrayList<>(Models.names());
        kinds.addAll(OracleCase.TRANSACTIONAL);
        kinds.add(OracleCase.SEQUENTIAL);
        kinds.add(OracleCase.SCARCE_TIMEOUTS);
        return kinds;
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void agreesWithOracle(String kind) {
        compare(kind, FIRST_SEED, Integer.getInteger("schism.histories", Trials.ofSlow(1_000)));
    }

    /** Compares more than a million histories over all kinds. */
    @Tag("soak")
    @ParameterizedTest
    @MethodSource("kinds")
    void agreesWithOracleOnManyHistories(String kind) {
        compare(kind, FIRST_SEED + 1_000_000, 1_050_000 / kinds().size());
    }

    private static void compare(String kind, long first, int histories) {
        int valid = 0;
        int invalid = 0;
        for (long seed = first; seed < first + histories; seed++) {
            // The first numbers of Random are similar for consecutive seeds.
            Random random = new Random(new SplittableRandom(seed).nextLong());
            OracleCase drawn = OracleCase.draw(kind, random);
            try {
                boolean holds = drawn.holds();
                // A greedy search errs only on valid histories, and starts only within a narrow range of efforts.
                int checks = holds && kind.equals(OracleCase.SCARCE_TIMEOUTS) ? 16 : 1;
                for (int check = 0; check < checks; check++) {
                    assertAgrees(drawn, holds, random);
                }
                valid += holds ? 1 : 0;
                invalid += holds ? 0 : 1;
            } catch (TooManyOrdersException _) {
                // The last assertion keeps these rare.
            } catch (AssertionError | RuntimeException e) {
                String lines = drawn.history().operations().stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining("\n"));
                throw new AssertionError(
                        "%s, seed %d, initial %s: %s%n%s".formatted(kind, seed, drawn.initial(), e, lines), e);
            }
        }
        assertThat(List.of(valid, invalid)).as("valid and invalid histories").allMatch(count -> count > histories / 10);
        assertThat(valid + invalid).as("histories that the oracle decided").isGreaterThan(histories * 96 / 100);
    }

    private static void assertAgrees(OracleCase drawn, boolean holds, Random random) {
        boolean linear = !drawn.sequential() && !OracleCase.TRANSACTIONAL.contains(drawn.model());
        CheckResult result;
        if (linear && random.nextBoolean()) {
            Thresholds low = lowThresholds(random);
            assertThat(portfolioAccepts(drawn, low))
                    .as("the portfolio alone, with %s", low)
                    .isEqualTo(holds);
            result = checkIncrementally(drawn, holds, low, random.nextBoolean());
        } else {
            result = linear ? linearizable(drawn).check(drawn.history(), BUDGET) : checkFromCatalog(drawn);
        }
        boolean succeeded = drawn.history().operations().stream().anyMatch(each -> each.type() == Operation.Type.OK);
        // The checkers of transactions also call a history without dependencies unknown.
        boolean vacuous = !linear
                && holds
                && result.verdict() == Verdict.UNKNOWN
                && result.reason().startsWith("nothing was checked");
        if (succeeded && !vacuous) {
            assertThat(result.verdict()).as(result.reason()).isEqualTo(holds ? Verdict.VALID : Verdict.INVALID);
            assertThat(result.evidence().isEmpty()).as("no evidence").isEqualTo(holds);
        } else {
            assertThat(result.verdict())
                    .as("nothing succeeded")
                    .isIn(Verdict.UNKNOWN, holds ? Verdict.UNKNOWN : Verdict.INVALID);
        }
        if (linear) {
            result.evidence().forEach(evidence -> assertProves(evidence, drawn));
        }
    }

    /** Draws tiny windows, or in a third of the cases none, and efforts from almost nothing to a few steps per call. */
    private static Thresholds lowThresholds(Random random) {
        int windowCalls = 1 + random.nextInt(8);
        return new Thresholds(
                random.nextInt(3) == 0 ? Integer.MAX_VALUE : 1 + random.nextInt(2 * windowCalls),
                windowCalls,
                new Effort(1 + random.nextLong(16L << random.nextInt(8)), 0),
                new Effort(1L << random.nextInt(8), 0));
    }

    /** Decides each key without the monitors, which would keep most histories of some models from the portfolio. */
    private static boolean portfolioAccepts(OracleCase drawn, Thresholds thresholds) {
        Model model = Models.named(drawn.model());
        Object initial = model.initial(drawn.initial());
        return HistoryCheck.Keys.of(drawn.history()).stream()
                .map(key -> Calls.of(drawn.history(), key.indexes, key.count, model, NullRead.UNSET))
                .noneMatch(calls -> Portfolio.decide(calls, initial, thresholds, BudgetMeter.start(BUDGET))
                        .isInvalid());
    }

    private static CheckResult checkIncrementally(OracleCase drawn, boolean holds, Thresholds thresholds, boolean ask) {
        IncrementalCheck check = linearizable(drawn).start(BUDGET, HistoryArchive.of(drawn.history()), thresholds);
        for (Operation operation : drawn.history().operations()) {
            check.accept(operation);
            if (ask && check.violated()) {
                assertThat(holds)
                        .as("a violation at %d, with %s", operation.index(), thresholds)
                        .isFalse();
            }
        }
        return check.finish();
    }

    private static Linearizable linearizable(OracleCase drawn) {
        return Linearizable.builder(Models.named(drawn.model()))
                .initial(drawn.initial())
                .build();
    }

    private static CheckResult checkFromCatalog(OracleCase drawn) {
        CheckerOptions options =
                CheckerOptions.ofDefaults().withInitial(drawn.initial()).withOwnRun(true);
        return CheckerCatalog.named(
                        drawn.model(), drawn.sequential() ? options.withConsistency(List.of("sequential")) : options)
                .check(drawn.history(), BUDGET);
    }

    /** Asserts that the operations of confirmed evidence are a violation by themselves. */
    private static void assertProves(Evidence evidence, OracleCase drawn) {
        if (Boolean.TRUE.equals(evidence.details().get("confirmed"))) {
            Object initial = INITIAL_IN_WORDS.contains(drawn.model())
                    ? drawn.initial()
                    : evidence.details().get("initial");
            assertThat(new OracleCase(drawn.model(), initial, false, History.of(evidence.operations())).holds())
                    .as("the evidence is legal: %s", evidence)
                    .isFalse();
        }
    }
}
