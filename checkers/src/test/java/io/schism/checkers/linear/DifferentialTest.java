package io.schism.checkers.linear;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.schism.checkers.Budget;
import io.schism.checkers.Trials;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.oracle.BruteForce;
import io.schism.checkers.oracle.RandomHistories;
import io.schism.checkers.oracle.ReferenceModel;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares every algorithm with brute force on small random histories of every model, and with {@link ReferenceSearch}
 * on larger ones. {@link OracleTest} does the same for whole checks. A failure prints its seed; use {@code -Dschism.seed=N} to start from it.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag(Trials.TAG)
class DifferentialTest {
    private static final int ALL_HISTORIES = 15_000;
    private static final int HISTORIES = Trials.of(ALL_HISTORIES);
    private static final long FIRST_SEED = Long.getLong("schism.seed", 1);

    static List<String> kinds() {
        List<String> kinds = new ArrayList<>(Models.names());
        kinds.addAll(List.of("register of unique values", "growing set", "set without reads", "appended text"));
        return kinds;
    }

    static Model model(String kind) {
        return switch (kind) {
            case "register of unique values" -> Models.named("cas-register");
            case "growing set", "set without reads" -> Models.named("set");
            case "appended text" -> Models.named("kv");
            default -> Models.named(kind);
        };
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void agreesWithBruteForce(String kind) {
        compareWithBruteForce(kind, FIRST_SEED, HISTORIES);
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource("kinds")
    void agreesWithBruteForceOnManyHistories(String kind) {
        compareWithBruteForce(kind, FIRST_SEED + 1_000_000, 750_000);
    }

    private static void compareWithBruteForce(String kind, long first, int histories) {
        ReferenceModel start = ReferenceModel.named(kind);
        int invalid = 0;
        for (long seed = first; seed < first + histories; seed++) {
            Random random = new Random(seed);
            History history = RandomHistories.generate(start, random, 2 + random.nextInt(4), 3 + random.nextInt(6));
            boolean linearizable = BruteForce.linearizable(history, start);
            Verdict expected = linearizable || history.size() == 0 ? Verdict.VALID : Verdict.INVALID;
            invalid += linearizable ? 0 : 1;
            BudgetMeter meter = BudgetMeter.start(Budget.ofDefaults());
            Object initial = model(kind).initial(null);
            Calls calls = calls(model(kind), history);
            assertVerdict(
                    kind,
                    seed,
                    history,
                    expected,
                    ReferenceSearch.run(calls, initial, meter).verdict(),
                    "reference search");
            assertVerdict(
                    kind,
                    seed,
                    history,
                    expected,
                    Search.run(calls, initial, meter).verdict(),
                    "search");
            assertVerdict(
                    kind,
                    seed,
                    history,
                    expected,
                    HistoryCheck.checkKey(calls, initial, meter).verdict(),
                    "fastest algorithm");
        }
        // The share of each verdict varies more in a sample.
        int least = histories < ALL_HISTORIES ? histories / 30 : histories / 20;
        assertThat(invalid)
                .as("invalid histories; both verdicts must be common")
                .isBetween(least, histories - least);
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void agreesWithReferenceSearch(String kind) {
        compareWithReferenceSearch(kind, FIRST_SEED, Trials.of(150));
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource("kinds")
    void agreesWithReferenceSearchOnManyHistories(String kind) {
        compareWithReferenceSearch(kind, FIRST_SEED + 1_000_000, 40_000);
    }

    private static void compareWithReferenceSearch(String kind, long first, int histories) {
        ReferenceModel start = ReferenceModel.named(kind);
        for (long seed = first; seed < first + histories; seed++) {
            Random random = new Random(seed);
            History history = RandomHistories.generate(start, random, 3 + random.nextInt(5), 10 + random.nextInt(20));
            BudgetMeter meter = BudgetMeter.start(Budget.ofDefaults());
            Object initial = model(kind).initial(null);
            Calls calls = calls(model(kind), history);
            SearchResult expected;
            try {
                expected = ReferenceSearch.run(calls, initial, meter.withSteps(3_000));
            } catch (BudgetExceededException e) {
                continue; // Too many indeterminate calls for the reference search.
            }
            SearchResult search = Search.run(calls, initial, meter);
            assertVerdict(kind, seed, history, expected.verdict(), search.verdict(), "search");
            assertThat(search.failing()).as("%s, seed %d", kind, seed).isEqualTo(expected.failing());
            assertVerdict(
                    kind,
                    seed,
                    history,
                    expected.verdict(),
                    HistoryCheck.checkKey(calls, initial, meter).verdict(),
                    "fastest algorithm");
        }
    }

    static Calls calls(Model model, History history) {
        List<HistoryCheck.Keys.Part> parts = HistoryCheck.Keys.of(history);
        if (parts.isEmpty()) {
            return new Calls(List.of(), new int[0], new int[0], new int[0]);
        }
        return Calls.of(history, parts.get(0).indexes, parts.get(0).count, model, NullRead.UNSET);
    }

    private static void assertVerdict(
            String kind, long seed, History history, Verdict expected, Verdict actual, String algorithm) {
        if (expected != actual) {
            fail(kind + ", seed " + seed + ": expected " + expected.id() + ", " + algorithm + " returned " + actual.id()
                    + "\n" + history.operations().stream().map(String::valueOf).collect(Collectors.joining("\n")));
        }
    }
}
