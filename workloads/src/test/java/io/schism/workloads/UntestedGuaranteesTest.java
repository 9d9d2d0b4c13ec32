package io.schism.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.Checker;
import io.schism.checkers.Guarantee;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.workloads.spi.FinalReads;
import io.schism.workloads.spi.check.ConditionalChecker;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that checkers which stay valid without their data say what they left out. */
class UntestedGuaranteesTest {
    private static final History HISTORY = History.of(List.of(
            new Operation(0, 0, 0, Type.INVOKE, "write", "a", 1L, null),
            new Operation(1, 1, 0, Type.OK, "write", "a", 1L, null),
            new Operation(2, 2, 0, Type.INVOKE, "read", "b", null, null),
            new Operation(3, 3, 0, Type.OK, "read", "b", null, null),
            new Operation(4, 4, Operation.NEMESIS, Type.INFO, FaultPeriod.STALL, null, null, null)));

    @Test
    void skippedCheckerReportsItsGuaranteeAsNotTested() {
        assertThat(counts(
                        new ConditionalChecker.Incremental(operation -> false, CheckerCatalog.incremental("fencing"))))
                .containsExactly("fencing-token-order: 0 checked");
    }

    @Test
    void finalReadsCountUnreadKeys() {
        assertThat(counts(FinalReads.ofKeys("read")))
                .containsExactly("final-state: 1 checked, 1 excused by unread-key");
    }

    @ParameterizedTest
    @CsvSource({
        "4, timeout, false, VALID",
        "5, timeout, false, UNKNOWN",
        "5, other, false, UNKNOWN",
        "5, timeout, true, VALID",
        "5, not-found, false, VALID"
    })
    void aKeyThatFailsEveryFinalReadIsNotExcused(int failures, String error, boolean thenRead, Verdict expected) {
        List<Operation> operations = new ArrayList<>(HISTORY.operations());
        for (int attempt = 0; attempt < failures + (thenRead ? 1 : 0); attempt++) {
            int index = operations.size();
            boolean ok = attempt == failures;
            operations.add(new Operation(index, index, 0, Type.INVOKE, "read", "a", null, null));
            operations.add(new Operation(
                    index + 1, index + 1, 0, ok ? Type.OK : Type.FAIL, "read", "a", 1L, ok ? null : error));
        }

        assertThat(FinalReads.ofKeys("read")
                        .check(History.of(operations), Budget.ofDefaults())
                        .verdict())
                .isEqualTo(expected);
    }

    private static List<String> counts(Checker checker) {
        return checker.check(HISTORY, Budget.ofDefaults()).guarantees().stream()
                .map(Guarantee::describe)
                .toList();
    }
}
