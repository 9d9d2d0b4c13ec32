package io.schism.core.internal.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.event.RunEvent;
import io.schism.checkers.Guarantee;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.replica.Observation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnansweredWritesTest {
    private final UnansweredWrites check = new UnansweredWrites();
    private long index;
    private String value = "v1";

    @ParameterizedTest
    @CsvSource({
        "n1, 2, 4000, kill, n2, true",
        "n1, 2, 2500, kill, n2, false",
        "n1, 3, 4000, kill, n2, false",
        "n3, 2, 4000, kill, n2, false",
        "n1, 2, 4000, pause, n1, false",
        "n1, 2, 4000, pause, n2, true",
        "n1, 2, 4000, suspend, n1, false",
        "n1, 2, 4000, suspend, n2, true",
        "n1, 2, 4000, terminate, n2, true",
        "n1, 2, 4000, undeclared, n2, false",
        "n1, 2, 4000, partition, n2, false"
    })
    void reportsOnlyAWriteThatAStableLeaderHasOvertaken(
            String leader, long laterTerm, long laterWrite, String fault, String target, boolean reported) {
        leads(leader, 2, 1_000);
        connect(0);
        put(0, Operation.Type.INVOKE, 2_000);
        put(1, Operation.Type.INVOKE, laterWrite);
        put(1, Operation.Type.OK, laterWrite + 5);
        put(0, Operation.Type.INFO, 6_000);
        List<String> effects = fault.equals("suspend") ? List.of("suspends") : List.of();
        Map<String, Object> begun = Map.of(
                "id", 1L, "phase", "begun", "effects", effects, "targets", List.of(target), "since", nanos(3_000));
        check.accept(new RunEvent.OperationRecorded(new Operation(
                index++, nanos(6_500), Operation.NEMESIS, Operation.Type.INFO, fault, null, begun, null)));
        leads(leader, laterTerm, 7_000);

        assertThat(check.violations().isPresent()).isEqualTo(reported);
        assertThat(check.counts().excusedCases()).isEqualTo(reported ? 0 : 1);
    }

    @ParameterizedTest
    @CsvSource({"2100, 5000, false", "5500, 6900, false", "2100, 3000, true", "6100, 9000, true"})
    void excusesAWriteOnlyWhileAcknowledgmentsWereSlowToo(long sent, long acknowledged, boolean reported) {
        leads("n1", 2, 1_000);
        connect(0);
        put(0, Operation.Type.INVOKE, 2_000);
        put(1, Operation.Type.INVOKE, 4_000);
        put(1, Operation.Type.OK, 4_005);
        put(0, Operation.Type.INFO, 6_000);
        put(2, Operation.Type.INVOKE, sent);
        put(2, Operation.Type.OK, acknowledged);
        leads("n1", 2, 7_000);

        assertThat(check.violations().isPresent()).isEqualTo(reported);
        assertThat(check.counts().excusedCases()).isEqualTo(reported ? 0 : 1);
    }

    @Test
    void ignoresALargeWriteThatMayStillBeOnItsWay() {
        value = "v1*1000000";

        reportsOnlyAWriteThatAStableLeaderHasOvertaken("n1", 2, 4_000, "kill", "n2", false);
    }

    @Test
    void excusesTheFirstCallOfAProcessThatMayStillBeConnecting() {
        leads("n1", 2, 1_000);
        put(0, Operation.Type.INVOKE, 2_000);
        put(1, Operation.Type.INVOKE, 4_000);
        put(1, Operation.Type.OK, 4_005);
        put(0, Operation.Type.INFO, 6_000);
        leads("n1", 2, 7_000);

        assertThat(check.violations()).isEmpty();
        assertThat(check.counts().excusedCases()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"TIMEOUT, false", "UNAVAILABLE, false", "NOT_SENT, false", "NOT_FOUND, true"})
    void excusesAProcessWhoseLastCallMayHaveLostItsConnection(ErrorKind error, boolean reported) {
        leads("n1", 2, 1_000);
        connect(0);
        check.accept(new RunEvent.OperationRecorded(
                new Operation(index++, nanos(1_900), 0, Operation.Type.FAIL, "get", null, null, "error", "n1", error)));
        put(0, Operation.Type.INVOKE, 2_000);
        put(1, Operation.Type.INVOKE, 4_000);
        put(1, Operation.Type.OK, 4_005);
        put(0, Operation.Type.INFO, 6_000);
        leads("n1", 2, 7_000);

        assertThat(check.violations().isPresent()).isEqualTo(reported);
    }

    @Test
    void anExcusedWriteDoesNotHideAnUnansweredOne() {
        leads("n1", 2, 1_000);
        connect(0);
        put(0, Operation.Type.INVOKE, 2_000);
        put(1, Operation.Type.INVOKE, 4_000);
        put(1, Operation.Type.OK, 4_005);
        put(2, Operation.Type.INVOKE, 4_500);
        put(2, Operation.Type.INFO, 5_500);
        put(0, Operation.Type.INFO, 6_000);
        leads("n1", 2, 7_000);

        assertThat(check.violations()).isPresent();
        assertThat(check.counts().excusedCases()).isEqualTo(1);
        assertThat(check.counts().excused().get(0).scopes())
                .containsExactly(new Guarantee.Scope(List.of("n1"), nanos(4_500), nanos(5_500)));
    }

    private void connect(int process) {
        put(process, Operation.Type.INVOKE, 1_500);
        put(process, Operation.Type.OK, 1_505);
    }

    private void put(int process, Operation.Type type, long millis) {
        boolean timeout = type == Operation.Type.INFO;
        check.accept(new RunEvent.OperationRecorded(new Operation(
                index++,
                nanos(millis),
                process,
                type,
                "put",
                null,
                value,
                timeout ? "timeout" : null,
                "n1",
                timeout ? ErrorKind.TIMEOUT : null)));
    }

    private void leads(String node, long term, long millis) {
        Observation.Timing timing = new Observation.Timing(nanos(millis), nanos(millis), false);
        check.accept(
                new RunEvent.ReplicaObserved(new Observation.Status(node, timing, true, true, term, node, node, 1, 1)));
    }

    private static long nanos(long millis) {
        return millis * 1_000_000;
    }
}
