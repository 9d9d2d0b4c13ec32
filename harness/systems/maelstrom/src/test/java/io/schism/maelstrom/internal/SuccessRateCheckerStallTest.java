package io.schism.maelstrom.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.spi.history.FaultPeriod;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SuccessRateCheckerStallTest {
    /**
     * The second request is in flight from 20 ns to 30 ns and times out. The harness stalls from {@code since} until 40
     * ns.
     */
    @ParameterizedTest
    @CsvSource({"25, VALID", "35, INVALID"})
    void excludesOnlyRequestsInFlightDuringStall(long since, Verdict expected) {
        History history = History.of(List.of(
                new Operation(0, 0, 0, Type.INVOKE, "read", null, null, null),
                new Operation(1, 10, 0, Type.OK, "read", null, null, null),
                new Operation(2, 20, 0, Type.INVOKE, "read", null, null, null),
                new Operation(3, 30, 0, Type.INFO, "read", null, null, "timeout"),
                stall(4, Map.of("id", -1L, "phase", "begun", "since", since)),
                stall(5, Map.of("id", -1L, "phase", "healed"))));

        assertThat(new SuccessRateChecker(100, 0)
                        .check(history, Budget.ofDefaults())
                        .verdict())
                .isEqualTo(expected);
    }

    private static Operation stall(long index, Map<String, Object> value) {
        return new Operation(index, 40, Operation.NEMESIS, Type.INFO, FaultPeriod.STALL, null, value, null);
    }
}
