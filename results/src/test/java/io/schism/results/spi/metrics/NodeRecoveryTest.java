package io.schism.results.spi.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.SampleRuns;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeRecoveryTest {
    private final List<Operation> operations = new ArrayList<>();

    private void call(int process, long completed, Type outcome, @Nullable String error) {
        long index = operations.size();
        operations.add(new Operation(index, completed - 1, process, Type.INVOKE, "cas", null, List.of(1L, 2L), null));
        operations.add(new Operation(index + 1, completed, process, outcome, "cas", null, List.of(1L, 2L), error));
    }

    private RunRecord run() {
        return new RunRecord(SampleRuns.info(), History.of(operations), List.of(), null, List.of(), List.of());
    }

    private static FaultPeriod killed(String... nodes) {
        return new FaultPeriod(
                1,
                "kill",
                "",
                StoredEffects.byName("kill", ""),
                "kill",
                new FaultPeriod.Reach(List.of(nodes), List.of(), List.of()),
                new FaultPeriod.Timing(0L, 10L, 100L, null, 0),
                new FaultPeriod.MeasuredEffect(true, "", Map.of()),
                "");
    }

    @ParameterizedTest
    @CsvSource({
        "OK,,ok",
        "FAIL,value mismatch,precondition",
        "FAIL,not-sent: UNAVAILABLE: io exception,unavailable",
        "FAIL,timeout,unavailable",
        "FAIL,refused: UNAUTHENTICATED,unavailable",
        "FAIL,not applied: Connection refused,unavailable",
        "FAIL,the node refused: transaction conflict,precondition",
        "FAIL,error 0: timeout,unavailable",
        "FAIL,error 1: node not found,unavailable",
        "FAIL,error 11: no leader,unavailable",
        "FAIL,error 13: crash,unavailable",
        "FAIL,error 14: abort,unavailable",
        "FAIL,error 20: key does not exist,precondition",
        "FAIL,error 22: value mismatch,precondition",
        "FAIL,error 30: transaction conflict,precondition",
        "INFO,timeout: DEADLINE_EXCEEDED,info"
    })
    void distinguishesFailedPreconditionFromUnavailable(Type outcome, @Nullable String error, String ending) {
        call(0, 5, outcome, error);

        assertThat(RecordedCall.of(History.of(operations)))
                .extracting(call -> call.ending().id())
                .containsExactly(ending);
    }

    /** Processes 0 and 1 use n1 and n2. */
    @Test
    void measuresFromHealUntilAllTargetsServe() {
        call(0, 50, Type.OK, null);
        call(1, 110, Type.OK, null);
        call(0, 120, Type.FAIL, "unavailable: still starting");
        call(0, 130, Type.FAIL, "not asked: does not hold the lock");
        call(0, 170, Type.FAIL, "value mismatch");

        NodeRecovery serving = new NodeRecovery(run());

        assertThat(serving.recoveryNanos(killed("n2"))).hasValue(10);
        assertThat(serving.recoveryNanos(killed("n1", "n2"))).hasValue(70);
        assertThat(serving.recoveryNanos(killed("n3"))).isEmpty();
        assertThat(serving.observable(killed("n1", "n5"))).isTrue();
        assertThat(serving.observable(killed("n6"))).isFalse();
    }

    @Test
    void countsErrorsByKindAndNode() {
        call(0, 10, Type.FAIL, "the counter was 5");
        call(0, 20, Type.FAIL, "the counter was 7");
        call(1, 30, Type.FAIL, "not-sent: connection refused");

        List<ErrorMetrics> errors =
                Aggregates.of(History.of(operations), SampleRuns.info()).errors();

        assertThat(errors).extracting(ErrorMetrics::kind).containsExactly("the counter was …", "not-sent");
        assertThat(errors.get(0).byNode()).containsExactly(2L, 0L, 0L, 0L, 0L);
    }
}
