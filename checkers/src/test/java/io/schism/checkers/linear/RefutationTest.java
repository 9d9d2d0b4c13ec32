package io.schism.checkers.linear;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.Verdict;
import io.schism.checkers.bench.GeneratedHistories;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.model.Model;
import io.schism.checkers.oracle.RandomHistories;
import io.schism.checkers.oracle.ReferenceModel;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that histories that are too hard for the exact search are decided, and that the shortcuts are sound. */
class RefutationTest {
    private static final Budget BUDGET = Budget.ofDefaults().withThreads(1);
    private static final Model REGISTER = Models.named("cas-register");

    @ParameterizedTest
    @ValueSource(strings = {"register", "cas-register", "kv", "versioned-register", "counter", "mutex"})
    @Tag("slow")
    void shortcutsNeverContradictExactSearch(String kind) {
        Model model = DifferentialTest.model(kind);
        Object initial = model.initial(null);
        int refuted = 0;
        for (int seed = 0; seed < Integer.getInteger("schism.histories", 300); seed++) {
            Random random = new Random(seed);
            History history = RandomHistories.generate(
                    ReferenceModel.named(kind), random, 2 + random.nextInt(4), 6 + random.nextInt(25));
            Calls calls = DifferentialTest.calls(model, history);
            BudgetMeter meter = BudgetMeter.start(BUDGET);
            Verdict exact = Search.run(calls, initial, meter).verdict();
            Calls observed = UnobservedCalls.drop(calls);

            if (new Refutation(observed, meter).sweep(0, Long.MAX_VALUE) != null) {
                refuted++;
                assertThat(exact).as("refutation, seed %d", seed).isEqualTo(Verdict.INVALID);
            }
            if (inSmallTurns(Search.start(observed, initial, Indeterminacy.GREEDY, meter)) == Verdict.VALID) {
                assertThat(exact).as("greedy search, seed %d", seed).isEqualTo(Verdict.VALID);
            }
            assertThat(inSmallTurns(Search.start(observed, initial, Indeterminacy.EXACT, meter)))
                    .as("paused search, seed %d", seed)
                    .isEqualTo(exact);
        }
        assertThat(refuted).isPositive();
    }

    private static Verdict inSmallTurns(Search search) {
        for (long effort = 1; ; effort *= 2) {
            SearchResult result = search.advance(Calls.NEVER, effort);
            if (result != null) {
                return result.verdict();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"none, VALID, are linearizable", "stale, INVALID, Stale read", "future, INVALID, Future read"})
    @Tag("slow")
    void decidesManyTimeoutsWithRepeatedValues(String tail, Verdict verdict, String reason) {
        CheckResult result =
                Linearizable.of(REGISTER).check(manyTimeouts().tail(tail).history(), BUDGET);

        assertThat(result.verdict()).isEqualTo(verdict);
        assertThat(result.reason()).contains(reason);
        assertThat(result.evidence()).allMatch(evidence -> evidence.operations().size() <= 6);
    }

    @Test
    @Tag("slow")
    void failsFastAfterManyTimeoutsButAllowsOneLateWrite() {
        Script history = manyTimeouts()
                .call("write", 7, Type.INFO)
                .call("write", 8, Type.OK)
                .call("read", 7, Type.OK)
                .call("write", 8, Type.OK);
        assertThat(violatedBeforeEnd(history.history())).isFalse();

        assertThat(violatedBeforeEnd(history.call("read", 7, Type.OK).history()))
                .isTrue();
    }

    private static boolean violatedBeforeEnd(History history) {
        IncrementalCheck check = Linearizable.of(REGISTER).start(BUDGET, HistoryArchive.of(history));
        history.operations().forEach(check::accept);
        return check.violated();
    }

    @Test
    @Tag("slow")
    void findsViolationBehindCallsThatNoSearchCanPass() {
        History history = tooConcurrent().tail("stale").history();

        assertThat(Linearizable.of(REGISTER).check(history, BUDGET).reason()).startsWith("Stale read");
    }

    @Test
    void callsNoViolationTheFirstIfTheCallsBeforeItAreUnverified() {
        History history = tooConcurrent()
                .call("write", 1, Type.OK)
                .call("write", 2, Type.OK)
                .call("read", 1, Type.OK)
                .history();
        Calls calls = DifferentialTest.calls(REGISTER, history);

        SearchResult result =
                Portfolio.decide(calls, REGISTER.initial(null), Thresholds.DEFAULT, BudgetMeter.start(BUDGET));

        assertThat(result.failing()).isEqualTo(history.size() - 1);
        assertThat(FirstFailure.Failure.of(calls, result).earliest()).isFalse();
    }

    @Test
    void saysHowFarUndecidedCallsWereVerified() {
        Calls calls = DifferentialTest.calls(REGISTER, tooConcurrent().history());
        BudgetMeter meter = BudgetMeter.start(BUDGET).withSteps(20);

        assertThatThrownBy(() -> Portfolio.decide(calls, REGISTER.initial(null), Thresholds.DEFAULT, meter))
                .hasMessageMatching(".*verified the first \\d+ of " + calls.size()
                        + " ok operations; at that point, \\d{2,3} were concurrent, and 0 indeterminate.*");
    }

    private static Script manyTimeouts() {
        return new Script("cas-3k-p8-busy-info4");
    }

    private static Script tooConcurrent() {
        return new Script("cas-300-p200-busy");
    }

    /** Extends a generated history with sequential calls. */
    private static final class Script {
        private final List<Operation> operations = new ArrayList<>();

        Script(String name) {
            GeneratedHistories.generate(name, operations::add);
        }

        /** Appends an anomaly with values that occur nowhere else. */
        Script tail(String anomaly) {
            return switch (anomaly) {
                case "stale" ->
                    call("write", 7, Type.OK).call("write", 8, Type.OK).call("read", 7, Type.OK);
                case "future" -> call("read", 7, Type.OK).call("write", 7, Type.OK);
                default -> this;
            };
        }

        Script call(String f, long value, Type outcome) {
            int process = operations.size();
            Object key = operations.get(0).key();
            operations.add(new Operation(operations.size(), -1, process, Type.INVOKE, f, key, value, null));
            operations.add(new Operation(operations.size(), -1, process, outcome, f, key, value, null));
            return this;
        }

        History history() {
            return History.of(operations);
        }
    }
}
