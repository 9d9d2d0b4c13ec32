package io.schism.checkers.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.BaselineVerdicts;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.internal.counter.CounterBounds;
import io.schism.checkers.internal.lock.Fencing;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that incremental checkers report a violation early, and only if no later operation can explain it. */
class IncrementalTest {
    private static final Set<String> EARLY =
            Set.of("bank", "counter", "election", "fencing", "lock", "monotonic", "unique-ids");

    static List<Scenario> scenarios() {
        return Scenarios.all().stream()
                .filter(scenario -> scenario.checker() instanceof IncrementalChecker)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void earlyViolationImpliesInvalidEvenWithoutAnArchive(Scenario scenario) {
        int early = 0;
        for (long seed = 0; seed < 20; seed++) {
            Store store = scenario.store()
                    .create(RandomGeneratorFactory.of("L64X128MixRandom").create(seed), seed % 2 * 0.2);
            History history = Clients.run(seed, 200, store, scenario.generator(), scenario.finalRequests());
            IncrementalCheck check =
                    ((IncrementalChecker) scenario.checker()).start(Budget.ofDefaults(), (from, to, consumer) -> {});
            boolean violated = false;
            for (Operation operation : history.operations()) {
                check.accept(operation);
                violated |= check.violated();
            }
            CheckResult result = check.finish();

            assertThat(result.verdict())
                    .as("seed %d: %s", seed, result.reason())
                    .isEqualTo(scenario.checker()
                            .check(history, Budget.ofDefaults())
                            .verdict());
            if (violated) {
                early++;
                assertThat(result.verdict()).as("seed %d", seed).isEqualTo(Verdict.INVALID);
            }
        }
        if (EARLY.contains(scenario.checker().name())) {
            assertThat(early).isPositive();
        }
    }

    /** The first scenario of a checker has the options that the baseline's command line implies. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "final-set",
                "set-full",
                "total-queue",
                "unique-ids",
                "counter",
                "bank",
                "monotonic",
                "lock",
                "fencing",
                "election"
            })
    void agreesWithBaseline(String model) {
        Scenario scenario = scenarios().stream()
                .filter(each -> each.checker().name().equals(model.replace("final-", "")))
                .findFirst()
                .orElseThrow();
        BaselineVerdicts.assertSame(
                model,
                60,
                seed -> Clients.run(
                        seed,
                        100,
                        scenario.store()
                                .create(
                                        RandomGeneratorFactory.of("L64X128MixRandom")
                                                .create(seed),
                                        seed % 3 * 0.1),
                        scenario.generator(),
                        scenario.finalRequests()),
                history ->
                        scenario.checker().check(history, Budget.ofDefaults()).verdict());
    }

    @Test
    void waitsForTheOutcomeOfAnAddThatAReadHasObserved() {
        History history = Lines.history("""
                0 invoke add 1
                1 invoke read
                1 ok read 1
                0 fail add 1
                """);
        IncrementalCheck check = new CounterBounds(0).start(Budget.ofDefaults(), HistoryArchive.of(history));

        history.operations().subList(0, 3).forEach(check::accept);
        assertThat(check.violated()).isFalse();
        check.accept(history.get(3));
        assertThat(check.violated()).isTrue();
    }

    /** The slow acquire was invoked before any token was issued, so only the reuse of its token reveals the bug. */
    @Test
    void remembersFencingTokensWhileASlowAcquireCanReuseThem() {
        List<Operation> operations = new ArrayList<>();
        operations.add(new Operation(0, 0, 1, Operation.Type.INVOKE, "acquire", null, null, null));
        for (long token = 1; token <= 11_000; token++) {
            operations.add(new Operation(2 * token - 1, 0, 0, Operation.Type.INVOKE, "acquire", null, null, null));
            operations.add(new Operation(2 * token, 0, 0, Operation.Type.OK, "acquire", null, token, null));
        }
        operations.add(new Operation(operations.size(), 0, 1, Operation.Type.OK, "acquire", null, 1L, null));

        assertThat(new Fencing()
                        .check(History.of(operations), Budget.ofDefaults())
                        .reason())
                .startsWith("Fencing token reused");
    }
}
