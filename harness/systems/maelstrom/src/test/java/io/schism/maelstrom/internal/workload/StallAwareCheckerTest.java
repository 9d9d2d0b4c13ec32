package io.schism.maelstrom.internal.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.set.SetFull;
import io.schism.maelstrom.internal.checker.ConvergentSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StallAwareCheckerTest {
    private static final long SECOND = 1_000_000_000L;

    /** The final read at 30 s is missing an element that was added at the start. */
    @ParameterizedTest
    @CsvSource({"21, 29, UNKNOWN", "28, 29, INVALID", "2, 19, INVALID"})
    void reportsUnknownOnlyWhenLongStallPrecedesFinalReads(long from, long to, Verdict expected) {
        History history = History.of(List.of(
                new Operation(0, 0, 0, Type.INVOKE, "add", null, 1L, null),
                new Operation(1, 1, 0, Type.OK, "add", null, 1L, null),
                stall(2, to, Map.of("id", -1L, "phase", "begun", "since", from * SECOND)),
                stall(3, to, Map.of("id", -1L, "phase", "healed")),
                new Operation(4, 30 * SECOND, 1, Type.INVOKE, "read", null, ConvergenceReads.FINAL, null),
                new Operation(5, 31 * SECOND, 1, Type.OK, "read", null, List.of(), null)));

        assertThat(new StallAwareChecker(new ConvergentSet())
                        .check(history, Budget.ofDefaults())
                        .verdict())
                .isEqualTo(expected);
    }

    @Test
    void stallDoesNotExcuseAnElementThatWasNeverAdded() {
        History history = History.of(List.of(
                new Operation(0, 0, 0, Type.INVOKE, "add", null, 1L, null),
                new Operation(1, 1, 0, Type.OK, "add", null, 1L, null),
                stall(2, 29, Map.of("id", -1L, "phase", "begun", "since", 21 * SECOND)),
                stall(3, 29, Map.of("id", -1L, "phase", "healed")),
                new Operation(4, 30 * SECOND, 1, Type.INVOKE, "read", null, ConvergenceReads.FINAL, null),
                new Operation(5, 31 * SECOND, 1, Type.OK, "read", null, List.of(9L), null)));

        CheckResult result = new StallAwareChecker(new SetFull(false)).check(history, Budget.ofDefaults());

        assertThat(result.evidence()).extracting(found -> found.anomaly().id()).containsExactly("unexpected");
        assertThat(result.guarantees().get(0).describe())
                .isEqualTo("no-lost-element: 0 checked, 1 excused by stalled-convergence");
    }

    private static Operation stall(long index, long second, Map<String, Object> value) {
        return new Operation(
                index, second * SECOND, Operation.NEMESIS, Type.INFO, FaultPeriod.STALL, null, value, null);
    }
}
