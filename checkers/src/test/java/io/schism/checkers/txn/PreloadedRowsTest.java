package io.schism.checkers.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Trials;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.txn.DependencyCycle.Order;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks histories whose keys have non-null initial values. Like null, an initial value precedes every write. */
@Tag(Trials.TAG)
class PreloadedRowsTest {
    private static final int HISTORIES = Trials.of(1_000);
    private static final Budget BUDGET = Budget.ofDefaults();
    private static final IsolationOptions SERIALIZABLE =
            IsolationOptions.builder().consistencyModels("serializable").build();

    /**
     * Returns register test cases: a name, checker options, a history with the anomaly and a control history without
     * it. Every key's initial value is 9.
     */
    static Stream<Arguments> registers() {
        return Stream.of(
                Arguments.of(
                        "read skew",
                        SERIALIZABLE,
                        TxnHistory.concurrent("wx1 wy1", "rx9 ry1"),
                        TxnHistory.concurrent("wx1 wy1", "rx9 ry9")),
                Arguments.of(
                        "long fork",
                        SERIALIZABLE,
                        TxnHistory.concurrent("wx1", "wy1", "rx1 ry9", "rx9 ry1"),
                        TxnHistory.concurrent("wx1", "wy1", "rx1 ry9", "rx1 ry1")),
                Arguments.of(
                        "write skew",
                        SERIALIZABLE,
                        TxnHistory.concurrent("rx9 wy1", "ry9 wx1"),
                        TxnHistory.concurrent("rx9 wy1", "ry1 wx1")),
                Arguments.of(
                        "stale read",
                        IsolationOptions.ofDefaults(),
                        TxnHistory.sequential("wx1", "rx9"),
                        TxnHistory.sequential("rx9", "wx1", "rx1")),
                Arguments.of(
                        "two values",
                        SERIALIZABLE,
                        TxnHistory.concurrent("wx1", "rx8", "rx9"),
                        TxnHistory.concurrent("wx1 wy1", "rx9", "ry8")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("registers")
    void ordersInitialValueBeforeEveryWrite(String name, IsolationOptions options, History anomalous, History control) {
        CheckResult detected = new RwRegister(options).check(anomalous, BUDGET);
        CheckResult controlResult = new RwRegister(options).check(control, BUDGET);

        assertThat(detected.verdict()).as(detected.reason()).isEqualTo(Verdict.INVALID);
        assertThat(controlResult.verdict()).as(controlResult.reason()).isEqualTo(Verdict.VALID);
    }

    @Test
    void explainsEdgeByInitialValue() {
        CheckResult result = new RwRegister(SERIALIZABLE).check(TxnHistory.concurrent("wx1 wy1", "rx9 ry1"), BUDGET);

        assertThat(result.reason())
                .contains("T1 read key x as 9 and T2 wrote the later version 1"
                        + " (assuming that 9 is the initial value, because no transaction wrote it)");
        IsolationOptions nine = IsolationOptions.builder().initial(9L).build();
        assertThat(new RwRegister(nine)
                        .check(TxnHistory.concurrent("wx1 wy1", "rx9 ry1"), BUDGET)
                        .reason())
                .contains("(9 is the initial value)");
    }

    @Test
    void usesConfiguredInitialValue() {
        IsolationOptions zero = IsolationOptions.builder().initial(0L).build();

        assertThat(new RwRegister(zero)
                        .check(TxnHistory.sequential("rx0", "wx1", "rx1"), BUDGET)
                        .verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(new RwRegister(zero)
                        .check(TxnHistory.sequential("rx9", "wx1", "rx1"), BUDGET)
                        .reason())
                .contains("read key x as 9, which no transaction wrote");
        assertThat(new RwRegister(zero)
                        .check(TxnHistory.sequential("rx0", "wx0", "rx0"), BUDGET)
                        .reason())
                .contains("value 0 was written to key x, but is also its initial value");
    }

    /** Replacing the initial null of every key with a value must not change the verdict. */
    @Test
    void givesSameVerdictAsForUnsetKeys() {
        int invalid = 0;
        for (long seed = 0; seed < HISTORIES; seed++) {
            IsolationOptions options = IsolationOptions.builder()
                    .consistencyModels(ListAppendDifferentialTest.model(Order.values()[(int) (seed % 3)]))
                    .build();
            invalid += assertSameVerdict(new RwRegister(options), RandomHistory.registers(seed, 5, true), seed);
            assertSameVerdict(new ListAppend(options), RandomHistory.lists(seed, 5, true, seed % 2 == 0), seed);
        }
        assertThat(invalid).isBetween(HISTORIES / 20, HISTORIES * 19 / 20);
    }

    private static int assertSameVerdict(Checker checker, History unset, long seed) {
        CheckResult expected = checker.check(unset, BUDGET);
        History preloaded = History.of(
                unset.operations().stream().map(PreloadedRowsTest::preloaded).toList());

        assertThat(checker.check(preloaded, BUDGET).verdict())
                .as("seed %d: %s %s", seed, expected.reason(), preloaded.operations())
                .isEqualTo(expected.verdict());
        return expected.verdict() == Verdict.INVALID ? 1 : 0;
    }

    /** Rewrites an operation as if every key had started with 900, or with the list {@code [900]}. */
    private static Operation preloaded(Operation operation) {
        if (operation.type() != Operation.Type.OK || !(operation.value() instanceof List<?> transaction)) {
            return operation;
        }
        boolean lists = transaction.stream()
                .anyMatch(
                        step -> "append".equals(((List<?>) step).get(0)) || ((List<?>) step).get(2) instanceof List<?>);
        List<Object> steps = new ArrayList<>();
        for (Object step : transaction) {
            List<?> mop = (List<?>) step;
            steps.add(
                    "r".equals(mop.get(0)) ? Arrays.asList("r", mop.get(1), withInitialValue(mop.get(2), lists)) : mop);
        }
        return operation.withKeyAndValue(operation.key(), steps);
    }

    private static @Nullable Object withInitialValue(@Nullable Object read, boolean lists) {
        if (!lists) {
            return read == null ? Long.valueOf(900) : read;
        }
        List<@Nullable Object> list = new ArrayList<>(List.of(900L));
        list.addAll(read == null ? List.of() : (List<?>) read);
        return list;
    }
}
