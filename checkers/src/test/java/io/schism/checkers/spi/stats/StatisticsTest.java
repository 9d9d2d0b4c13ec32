package io.schism.checkers.spi.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StatisticsTest {
    private final List<Operation> operations = new ArrayList<>();

    @Test
    void listsUnsupportedRequestsInsteadOfCountingThemAsFailures() {
        History history = History.of(List.of(
                new Operation(0, 0, 0, Operation.Type.INVOKE, "delete", null, null, null),
                new Operation(
                        1,
                        1,
                        0,
                        Operation.Type.FAIL,
                        "delete",
                        null,
                        null,
                        "unsupported: UNIMPLEMENTED: no delete",
                        null,
                        ErrorKind.UNSUPPORTED),
                new Operation(2, 2, 0, Operation.Type.INVOKE, "put", null, null, null),
                new Operation(3, 3, 0, Operation.Type.OK, "put", null, null, null)));

        CheckResult result = new Statistics().check(history, Budget.ofDefaults());

        assertThat(result.reason()).isEqualTo("1 operation: 1 ok, 0 failed, 0 indeterminate");
        assertThat(Statistics.untested(CheckResult.compose("run", List.of(result))))
                .contains("not tested, because the server rejected them as unsupported: delete (no delete)");
    }

    @Test
    void countsOutcomesByKindOfOperation() {
        // Given
        call(0, "read", Type.OK, 1);
        call(1, "read", Type.FAIL, 1);
        call(2, "write", Type.OK, 1);
        call(3, "write", Type.INFO, 1);
        add(4, "write", Type.INVOKE, 100);
        // When
        CheckResult result = check();
        // Then
        assertThat(result.verdict()).isEqualTo(Verdict.VALID);
        assertThat(result.reason()).isEqualTo("5 operations: 2 ok, 1 failed, 2 indeterminate");
        assertThat(kind(result, "read")).containsEntry("ok", 1L).containsEntry("fail", 1L);
        assertThat(kind(result, "write"))
                .containsEntry("ok", 1L)
                .containsEntry("info", 1L)
                .containsEntry("open", 1L);
    }

    @Test
    void measuresLatencyOfOkOperationsOnly() {
        // Given
        for (int millis = 1; millis <= 100; millis++) {
            call(0, "read", Type.OK, millis);
        }
        call(0, "read", Type.FAIL, 5_000);
        // When
        Map<?, ?> latency = (Map<?, ?>) kind(check(), "read").get("latencyMs");
        // Then: the latencies are accurate to the histogram's precision of three significant digits.
        assertThat((Double) latency.get("p50")).isBetween(49.9, 50.1);
        assertThat((Double) latency.get("p99")).isBetween(98.9, 99.2);
        assertThat((Double) latency.get("max")).isBetween(99.9, 100.2);
    }

    @Test
    void reportsUnknownWhenNothingWasInvoked() {
        add(Operation.NEMESIS, "kill", Type.INFO, 1);
        assertThat(check().verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    private CheckResult check() {
        return new Statistics().check(History.of(operations), Budget.ofDefaults());
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> kind(CheckResult result, String f) {
        return (Map<String, Object>) ((Map<?, ?>) result.details().get("byF")).get(f);
    }

    private void call(int process, String f, Type type, long millis) {
        long begin =
                operations.isEmpty() ? 0 : operations.get(operations.size() - 1).time();
        add(process, f, Type.INVOKE, begin);
        add(process, f, type, begin + millis * 1_000_000);
    }

    private void add(int process, String f, Type type, long time) {
        operations.add(new Operation(operations.size(), time, process, type, f, null, null, null));
    }
}
