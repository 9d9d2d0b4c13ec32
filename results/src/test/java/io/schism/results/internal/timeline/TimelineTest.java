package io.schism.results.internal.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.results.SampleRuns;
import io.schism.results.spi.run.RecordedCall;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TimelineTest {
    private static final History HISTORY = History.of(List.of(
            operation(0, 0, Type.INVOKE, "write", 1L),
            operation(1, 1, Type.INVOKE, "read", null),
            operation(2, 0, Type.INFO, "write", 1L),
            operation(3, 1, Type.OK, "read", 1L),
            operation(4, 10, Type.INVOKE, "cas", List.of(1L, 2L))));

    private static Operation operation(long index, int process, Type type, String f, @Nullable Object value) {
        return new Operation(index, index * 1000, process, type, f, "x", value, null);
    }

    @Test
    void completesEvidenceThatNamesHalfOfACall() {
        List<RecordedCall> calls = RecordedCall.of(List.of(HISTORY.get(2), HISTORY.get(1), HISTORY.get(4)), HISTORY);

        assertThat(calls)
                .containsExactly(
                        new RecordedCall(HISTORY.get(0), HISTORY.get(2)),
                        new RecordedCall(HISTORY.get(1), HISTORY.get(3)),
                        new RecordedCall(HISTORY.get(4), null));
        assertThat(RecordedCall.indices(calls)).containsExactlyInAnyOrder(0L, 1L, 2L, 3L, 4L);
    }

    @Test
    void keepsEvidenceThatTheHistoryDoesNotHave() {
        Operation foreignOperation = operation(99, 5, Type.OK, "read", 7L);

        assertThat(RecordedCall.of(List.of(foreignOperation), HISTORY))
                .containsExactly(new RecordedCall(foreignOperation, foreignOperation));
    }

    @Test
    void keepsALaneWhenItsProcessGetsANewNumber() {
        Timeline drawn = Timeline.of(
                RecordedCall.of(HISTORY),
                Set.of(3L),
                Map.of(),
                new Linearizations(-1, List.of(), List.of()),
                SampleRuns.faults(),
                SampleRuns.info(),
                -1);

        assertThat(drawn.lanes()).isEqualTo(List.of("n1: process 0, 10", "n2: process 1"));
        assertThat(drawn.bars()).extracting("lane").containsExactly(0, 1, 0);
        assertThat(drawn.bars()).extracting("outcome").containsExactly("info", "ok", "info");
        assertThat(drawn.bars()).extracting("to").containsExactly(2, 3, -1);
        assertThat(drawn.bars()).extracting("marked").containsExactly(false, true, false);
    }

    @Test
    void sharesLanesBetweenProcessesThatDoNotOverlap() {
        List<RecordedCall> calls = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            calls.add(new RecordedCall(
                    operation(2L * i, i, Type.INVOKE, "write", 1L), operation(2L * i + 3, i, Type.INFO, "write", 1L)));
        }

        Lanes lanes = new Lanes(calls, null);

        assertThat(calls).extracting(lanes::of).containsOnly(0, 1);
        assertThat(lanes.names()).hasSize(2);
    }

    @Test
    void surroundsEvidenceWithTheNearestCallsOnItsKey() {
        History history = SampleRuns.valid(2000).history();
        List<RecordedCall> all = RecordedCall.of(history);
        RecordedCall middle = all.get(all.size() / 2);

        List<RecordedCall> around = EvidenceCalls.around(List.of(middle), history, 20);

        assertThat(around).hasSizeBetween(2, 20).contains(middle);
        assertThat(around)
                .allMatch(call -> String.valueOf(call.invocation().key())
                        .equals(String.valueOf(middle.invocation().key())));
    }

    @Test
    void formatsCallsCompactly() {
        assertThat(text("read", null, 3L)).isEqualTo("read → 3");
        assertThat(text("read", null, null)).isEqualTo("read → null");
        assertThat(text("write", 5L, 5L)).isEqualTo("write 5");
        assertThat(text("cas", List.of(1L, 2L), List.of(1L, 2L))).isEqualTo("cas 1 to 2");
        assertThat(text("transfer", Map.of("from", "a", "to", "b", "amount", 2L), null))
                .isEqualTo("transfer 2 from a to b");

        assertThat(text("enqueue", "", "")).isEqualTo("enqueue \"\"");
        assertThat(text("dequeue", null, "a b")).isEqualTo("dequeue → \"a b\"");
        assertThat(text("txn", List.of(), List.of(List.of("append", "x", 1L), Arrays.asList("r", "y", null))))
                .isEqualTo("append x 1, r y → null");
        assertThat(new RecordedCall(operation(0, 0, Type.INVOKE, "txn", List.of(Arrays.asList("r", "y", null))), null)
                        .describeWithoutKey())
                .isEqualTo("r y");
        assertThat(text("write", "x".repeat(100_000), null)).hasSizeLessThan(300);
    }

    private static String text(String f, @Nullable Object request, @Nullable Object response) {
        return new RecordedCall(operation(0, 0, Type.INVOKE, f, request), operation(1, 0, Type.OK, f, response))
                .describeWithoutKey();
    }

    @Test
    void readsThePossibleOrdersOfTheLinearizabilityChecker() {
        Linearizations orders =
                Linearizations.of(evidence(SampleRuns.invalid(900).result()));

        assertThat(orders.failing()).isPositive();
        assertThat(orders.paths()).isNotEmpty();
        assertThat(Linearizations.of(
                                new Evidence(Anomaly.of(""), "", "", List.of(), Map.of("failingInvocation", "?"), null))
                        .failing())
                .isEqualTo(-1);
    }

    private static Evidence evidence(@Nullable CheckResult result) {
        assertThat(result).isNotNull();
        return result.parts().get(0).evidence().get(0);
    }
}
