package io.schism.checkers.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Trials;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Verifies that a transactional history is reported valid only if some version order satisfies the consistency model.
 */
@Tag(Trials.TAG)
class VersionOrderTest {
    private static final int HISTORIES = Trials.of(600);

    private static CheckResult check(String model, History history, boolean lists) {
        IsolationOptions options =
                IsolationOptions.builder().consistencyModels(model).build();
        return (lists ? new ListAppend(options) : new RwRegister(options)).check(history, Budget.ofDefaults());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            wx1 wy1; wx2 wy2; rx2 ry1                               | read-atomic                 | monotonic-atomic-view
            wx1 wy1; ry rx1                                         | read-atomic                 | monotonic-atomic-view
            wx1 wy1; rx1 ry                                         | monotonic-atomic-view       | read-committed
            wx1; rx1 wy1; ry1 rx                                    | causal-cerone               | update-atomic
            wx1 wy1; rx1 wx2; ry1 wy2; rx2 ry1; rx1 ry2             | prefix                      | parallel-snapshot-isolation
            wx1 wy1; rx1 wx2; ry1 wy2; rx2 ry1; rx1 ry2             | snapshot-isolation          | consistent-view
            wx1 wy1; rx1 ry1 wx2; rx1 ry1 wy2                       | serializable                | snapshot-isolation
            wx1 wy1; rx1 ry1 wx2; rx1 ry1 wy2                       | repeatable-read             | snapshot-isolation
            rx wy1 wz1; ry wx1 wz2                                  | snapshot-isolation          | prefix
            rx wy1 wz1; ry wx1 wz2                                  | update-atomic               | prefix
            rx[] ay1 az1; ry[] ax1 az2                              | snapshot-isolation          | prefix
            rx[] ay1 az1; ry[] ax1 az2                              | parallel-snapshot-isolation | prefix
            ax1 ay1; ax2; ry[] rx[1,2]                              | read-atomic                 | monotonic-atomic-view
            """)
    void separatesTheModels(String transactions, String violated, String satisfied) {
        History history = TxnHistory.concurrent(transactions.split("; "));
        boolean lists = transactions.contains("[");

        CheckResult result = check(violated, history, lists);

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.details().get("anomalies")).isEqualTo(List.of("no-version-order"));
        assertThat(check(satisfied, history, lists).verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void explainsAFracturedReadByItsThreeTransactions() {
        History history = TxnHistory.sequential("wc1", "wa10 wb20", "rc1 wc2", "wa11 wb21", "ra11 rb20", "wa12");

        CheckResult result = check("serializable", history, false);

        assertThat(result.details().get("not")).isEqualTo(List.of("consistent-view", "read-atomic", "repeatable-read"));
        assertThat(result.evidence().get(0).explanation()).isEqualTo("""
                Let:
                  T1 = process 1, operations 2 and 3: w a 10, w b 20
                  T2 = process 3, operations 6 and 7: w a 11, w b 21
                  T3 = process 4, operations 8 and 9: r a 11, r b 20
                Every order of their writes leads to one of these cycles, which serializable forbids:
                  - if T1 wrote key b before T2, then T3 missed T2's write of key b, yet T2's write of key a was read by T3.
                  - if T2 wrote key a before T1, then T3 missed T1's write of key a, yet T1's write of key b was read by T3.
                  - if T1 wrote key a before T2 and T2 wrote key b before T1, then T1's write of key a precedes T2's, \
                yet T2's write of key b precedes T1's.
                """);
    }

    @Test
    void commitsAnIndeterminateWriteOnlyIfItWasRead() {
        String[] unread = {"0 > wx1 wy1", "0 + wx1 wy1", "1 > wx2 wy2", "1 ? wx2 wy2", "2 > rx ry", "2 + rx1 ry1"};
        String[] halfRead = unread.clone();
        halfRead[5] = "2 + rx2 ry1";

        assertThat(check("strict-serializable", TxnHistory.of(unread), false).verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(check("strict-serializable", TxnHistory.of(halfRead), false).verdict())
                .isEqualTo(Verdict.INVALID);
    }

    @Test
    void reportsUnknownForAModelThatItCannotCheck() {
        CheckResult result = check("causal", TxnHistory.concurrent("wx1", "rx1 wy1", "ry1 rx"), false);

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).contains("cannot check causal");
    }

    @Test
    void neverReportsValidWhenTheBudgetEndsDuringTheSearch() {
        History history = TxnHistory.concurrent("wx1 wy1", "wx2 wy2", "rx2 ry1");
        List<String> outcomes = new ArrayList<>();
        for (long bytes = 100; bytes < 10_000; bytes += 100) {
            CheckResult result =
                    RwRegister.ofDefaults().check(history, Budget.ofDefaults().withBytes(bytes));
            outcomes.add(result.verdict().id() + " " + result.reason());
        }

        assertThat(outcomes)
                .noneMatch(outcome -> outcome.startsWith("valid"))
                .anyMatch(outcome -> outcome.startsWith("unknown no version order was found or ruled out"))
                .anyMatch(outcome -> outcome.startsWith("invalid"));
    }

    @Test
    void solverContinuesAcrossSlices() {
        // Encode the unsatisfiable pigeonhole problem with eight pigeons and seven holes. The SAT solver needs more
        // conflicts to refute it than are allowed between two budget checks.
        Clauses clauses = new Clauses(new BitSet(), BudgetMeter.start(Budget.ofDefaults()));
        for (int pigeon = 0; pigeon < 8; pigeon++) {
            int[] nowhere = new int[7];
            for (int hole = 1; hole <= 7; hole++) {
                nowhere[hole - 1] = -(pigeon * 8 + hole);
                for (int other = 0; other < pigeon; other++) {
                    clauses.forbid(pigeon * 8 + hole, other * 8 + hole);
                }
            }
            clauses.forbid(nowhere);
        }

        assertThat(clauses.solve()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(IsolationLevel.class)
    @Tag("slow")
    void agreesWithBruteForce(IsolationLevel level) {
        int valid = 0;
        int refuted = 0;
        for (long seed = 0; seed < HISTORIES; seed++) {
            boolean lists = seed % 3 == 0;
            History history = partialViews(new Random(seed), lists, seed % 20 == 0 ? 6 : 3 + (int) (seed / 3 % 3));

            CheckResult result = check(level.model(), history, lists);

            if (result.reason().startsWith("nothing was checked")) {
                continue;
            }
            boolean holds = BruteForceIsolation.holds(level.model(), history, lists);
            assertThat(result.verdict())
                    .as("seed %d: %s %s", seed, result.reason(), history.operations())
                    .isEqualTo(holds ? Verdict.VALID : Verdict.INVALID);
            valid += holds ? 1 : 0;
            for (Evidence evidence : result.evidence()) {
                if (evidence.anomaly().id().equals("no-version-order")) {
                    refuted++;
                    ProofChecker.verify(history, evidence);
                }
            }
        }
        assertThat(valid).isGreaterThan(HISTORIES / 10);
        assertThat(refuted).isGreaterThan(HISTORIES / 100);
    }

    @ParameterizedTest
    @EnumSource(
            value = IsolationLevel.class,
            names = {"SERIALIZABLE", "SNAPSHOT", "PREFIX", "PARALLEL_SNAPSHOT", "CAUSAL"})
    void findsTheOrderWhenNeitherTimeNorSessionsHelp(IsolationLevel level) {
        List<Operation> operations =
                new ArrayList<>(serialStore(new Random(2), 1_000, 10, 10).operations());
        for (long value = 1; value <= 2; value++) {
            add(operations, 99, Operation.Type.INVOKE, List.of(List.of("w", "x", value)));
            add(operations, 99, Operation.Type.OK, List.of(List.of("w", "x", value)));
        }
        add(operations, 99, Operation.Type.INVOKE, List.of(List.of("r", "x", 1L)));
        add(operations, 99, Operation.Type.OK, List.of(List.of("r", "x", 1L)));
        History history = History.of(operations);

        assertThat(check(level.model(), history, false).verdict()).isEqualTo(Verdict.VALID);
        assertThat(check("strong-session-snapshot-isolation", history, false).reason())
                .contains("no version order of 3 transactions");
    }

    @ParameterizedTest
    @CsvSource({
        "strict-serializable, 20000, 10, 10",
        "strict-serializable, 5000, 30, 20",
        "serializable, 20000, 10, 10",
        "strong-session-serializable, 5000, 10, 10",
        "strong-snapshot-isolation, 5000, 10, 10",
        "snapshot-isolation, 5000, 10, 10",
        "parallel-snapshot-isolation, 5000, 10, 10",
        "causal-cerone, 5000, 10, 10",
        "read-atomic, 5000, 10, 10"
    })
    @Tag("slow")
    void findsTheOrderOfALargeHistoryThatCommitsOutOfCompletionOrder(
            String model, int transactions, int processes, int keys) {
        CheckResult result = check(model, serialStore(new Random(1), transactions, processes, keys), false);

        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.VALID);
    }

    /** Runs each transaction atomically at a random moment between its invocation and its completion. */
    private static History serialStore(Random random, int transactions, int processes, int keys) {
        List<Operation> operations = new ArrayList<>();
        Map<Object, Object> store = new HashMap<>();
        Map<Integer, List<List<Object>>> running = new HashMap<>();
        BitSet executed = new BitSet();
        long value = 0;
        while (operations.size() < 2 * transactions) {
            int process = random.nextInt(processes);
            List<List<Object>> mops = running.get(process);
            if (mops == null) {
                mops = new ArrayList<>();
                for (int i = random.nextInt(4); i >= 0; i--) {
                    long key = random.nextInt(keys);
                    mops.add(random.nextBoolean() ? Arrays.asList("r", key, null) : List.of("w", key, ++value));
                }
                running.put(process, mops);
                add(operations, process, Operation.Type.INVOKE, List.copyOf(mops));
            } else if (executed.get(process)) {
                executed.clear(process);
                running.remove(process);
                add(operations, process, Operation.Type.OK, mops);
            } else {
                executed.set(process);
                mops.replaceAll(mop -> {
                    if (mop.get(0).equals("w")) {
                        store.put(mop.get(1), mop.get(2));
                    }
                    return Arrays.asList(mop.get(0), mop.get(1), store.get(mop.get(1)));
                });
            }
        }
        return History.of(operations);
    }

    /** Lets each transaction see a random subset of the earlier writes, and shuffles the transactions in time. */
    private static History partialViews(Random random, boolean lists, int size) {
        Map<Long, List<Long>> committed = new HashMap<>();
        List<List<Object>> transactions = new ArrayList<>();
        long value = 0;
        for (int t = size; t > 0; t--) {
            List<Object> mops = new ArrayList<>();
            List<Long> keys = new ArrayList<>(List.of(0L, 1L, 2L));
            Collections.shuffle(keys, random);
            for (long key : keys.subList(0, 1 + random.nextInt(3))) {
                List<Long> all = committed.computeIfAbsent(key, k -> new ArrayList<>());
                int lag = random.nextInt(3) == 0 ? Math.min(1, all.size()) : 0;
                List<Long> seen = List.copyOf(all.subList(0, all.size() - lag));
                int kind = random.nextInt(5);
                if (kind < 3) {
                    mops.add(Arrays.asList("r", key, lists ? seen : seen.isEmpty() ? null : seen.get(seen.size() - 1)));
                }
                if (kind > 1) {
                    all.add(++value);
                    mops.add(List.of(lists ? "append" : "w", key, value));
                }
            }
            transactions.add(mops);
        }
        Collections.swap(transactions, random.nextInt(transactions.size()), random.nextInt(transactions.size()));
        List<Operation> operations = new ArrayList<>();
        Map<Integer, List<Object>> running = new HashMap<>();
        int[] process = {0, 1, 2, 3};
        while (!transactions.isEmpty() || !running.isEmpty()) {
            int slot = random.nextInt(process.length);
            List<Object> mops = running.remove(slot);
            if (mops != null) {
                boolean indeterminate = random.nextInt(8) == 0;
                add(operations, process[slot], indeterminate ? Operation.Type.INFO : Operation.Type.OK, mops);
                process[slot] += indeterminate ? process.length : 0;
            } else if (!transactions.isEmpty()) {
                running.put(slot, transactions.get(0));
                add(operations, process[slot], Operation.Type.INVOKE, transactions.remove(0));
            }
        }
        return History.of(operations);
    }

    private static void add(List<Operation> operations, int process, Operation.Type type, Object mops) {
        operations.add(new Operation(operations.size(), -1, process, type, "txn", null, mops, null));
    }
}
