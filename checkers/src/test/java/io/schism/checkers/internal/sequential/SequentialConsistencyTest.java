package io.schism.checkers.internal.sequential;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.LaterFaults;
import io.schism.checkers.Lines;
import io.schism.checkers.Trials;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.oracle.BruteForce;
import io.schism.checkers.oracle.ReferenceModel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SequentialConsistencyTest {
    private static final Checker CHECKER =
            CheckerCatalog.named("cas-register", CheckerOptions.ofDefaults().withConsistency(List.of("sequential")));
    private static final String WRITES = "0 invoke write 1\n0 ok write 1\n0 invoke write 2\n0 ok write 2\n";

    private static CheckResult check(History history) {
        return CHECKER.check(history, Budget.ofDefaults());
    }

    private static History reads(int... values) {
        StringBuilder lines = new StringBuilder(WRITES);
        Arrays.stream(values).forEach(value -> lines.append("1 invoke read\n1 ok read " + value + "\n"));
        return Lines.history(lines.toString());
    }

    @Test
    void reportsValidWhenReadIsStale() {
        assertThat(check(reads(1, 2)).verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void reportsInvalidWhenAProcessReadsBackwards() {
        CheckResult result = LaterFaults.check(CHECKER, reads(1, 2, 2, 1));

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.evidence().get(0).operations()).hasSize(8);
        assertThat(result.reason())
                .contains("process 0: write 1 (operation 0), then write 2 (operation 2)")
                .contains("process 1: read 2 (operation 9), then read 1 (operation 11)");
    }

    @Test
    void reportsUnknownWhenBudgetIsExhausted() {
        assertThat(CHECKER.check(reads(1, 2), Budget.ofDefaults().withBytes(1)).verdict())
                .isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void agreesWithBruteForce() {
        int invalid = 0;
        int histories = Trials.of(4_000);
        for (long seed = 0; seed < histories; seed++) {
            History history = randomHistory(new Random(seed));

            CheckResult result = check(history);

            boolean holds = bruteForce(history);
            assertThat(result.verdict())
                    .as("seed %d: %s", seed, history.operations())
                    .isEqualTo(holds ? Verdict.VALID : Verdict.INVALID);
            if (!holds) {
                invalid++;
                assertThat(bruteForce(History.of(result.evidence().get(0).operations())))
                        .as("evidence of seed %d", seed)
                        .isFalse();
            }
        }
        assertThat(invalid).isBetween(histories / 5, histories * 4 / 5);
    }

    @ParameterizedTest
    @CsvSource({"1, 5", "1, 1000000", "5, 5", "5, 1000000"})
    void decidesALongHistoryOfLaggingReplicas(int keys, int values) {
        Random random = new Random(1);
        List<Map<Object, Object>> states = new ArrayList<>(List.of(Map.of()));
        int[] applied = new int[5];
        List<Operation> operations = new ArrayList<>();
        for (int i = 0; i < Trials.ofSlow(2_000); i++) {
            int process = random.nextInt(applied.length);
            long key = random.nextInt(keys);
            if (random.nextBoolean()) {
                Map<Object, Object> state = new HashMap<>(states.get(states.size() - 1));
                state.put(key, (long) random.nextInt(values));
                applied[process] = states.size();
                states.add(state);
                add(operations, process, Type.OK, "write", key, state.get(key));
            } else {
                applied[process] += random.nextInt(states.size() - applied[process]);
                add(
                        operations,
                        process,
                        Type.OK,
                        "read",
                        key,
                        states.get(applied[process]).get(key));
            }
        }
        assertThat(check(History.of(operations)).verdict()).isEqualTo(Verdict.VALID);

        add(operations, 0, Type.OK, "write", 0L, -1L);
        add(operations, 0, Type.OK, "write", 0L, -2L);
        add(operations, 1, Type.OK, "read", 0L, -2L);
        add(operations, 1, Type.OK, "read", 0L, -1L);
        CheckResult seeded = check(History.of(operations));

        assertThat(seeded.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(seeded.evidence().get(0).operations()).hasSize(8);
    }

    @Test
    void decidesUniqueValuesAsBruteForceDoes() {
        List<Verdict> seen = new ArrayList<>();
        for (long seed = 0; seed < Trials.of(3_000); seed++) {
            Random random = new Random(seed);
            List<Operation> operations = new ArrayList<>();
            add(operations, 0, Type.OK, "write", 0L, 0L);
            for (long value = 1; value < 6; value++) {
                Type outcome = random.nextInt(3) == 0 ? Type.INFO : Type.OK;
                Long observed = random.nextInt(6) == 0 ? null : (Long) (long) random.nextInt(4);
                int process = random.nextInt(3);
                switch (random.nextInt(value < 4 ? 2 : 4)) {
                    case 0 -> add(operations, process, outcome, "write", 0L, value);
                    case 1 -> add(operations, process, outcome, "cas", 0L, Arrays.asList(observed, value));
                    default -> add(operations, process, outcome, "read", 0L, observed);
                }
                if (random.nextInt(3) == 0) {
                    add(operations, random.nextInt(3), Type.OK, "read", 0L, (long) random.nextInt(4));
                }
            }
            History history = History.of(operations);

            CheckResult result = check(history);

            assertThat(result.verdict())
                    .as("seed %d", seed)
                    .isEqualTo(bruteForce(history) ? Verdict.VALID : Verdict.INVALID);
            assertThat(result.evidence())
                    .as("evidence of seed %d", seed)
                    .noneMatch(evidence -> bruteForce(History.of(evidence.operations())));
            seen.add(result.verdict());
        }
        assertThat(seen).contains(Verdict.VALID, Verdict.INVALID);
    }

    private static History randomHistory(Random random) {
        List<Operation> operations = new ArrayList<>();
        int keys = 1 + random.nextInt(2);
        add(operations, 0, Type.OK, "write", 0L, 0L);
        for (int i = 2 + random.nextInt(6); i > 0; i--) {
            Type outcome = List.of(Type.OK, Type.OK, Type.OK, Type.OK, Type.INFO, Type.INFO, Type.FAIL)
                    .get(random.nextInt(7));
            int process = random.nextInt(3);
            long key = random.nextInt(keys);
            Long readValue = random.nextInt(4) == 0 ? null : (Long) (long) random.nextInt(3);
            long written = random.nextInt(3);
            switch (random.nextInt(3)) {
                case 0 -> add(operations, process, outcome, "read", key, readValue);
                case 1 -> add(operations, process, outcome, "write", key, written);
                default -> add(operations, process, outcome, "cas", key, Arrays.asList(readValue, written));
            }
        }
        return History.of(operations);
    }

    private static void add(
            List<Operation> operations, int process, Type outcome, String f, long key, @Nullable Object value) {
        operations.add(new Operation(operations.size(), -1, process, Type.INVOKE, f, key, value, null));
        operations.add(new Operation(operations.size(), -1, process, outcome, f, key, value, null));
    }

    private static boolean bruteForce(History history) {
        return BruteForce.sequentiallyConsistent(history, ReferenceModel.named("cas-register"));
    }
}
