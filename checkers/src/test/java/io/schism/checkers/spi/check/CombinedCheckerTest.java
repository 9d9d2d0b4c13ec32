package io.schism.checkers.spi.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.spi.history.FaultTimeline.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which violations count after a destructive fault was partially injected. */
class CombinedCheckerTest {
    private static final List<CheckResult> NO_FINDINGS = List.of();
    private static final List<CheckResult> PARTIAL_FAULT =
            List.of(CheckResult.unknown("nemesis", "restore a snapshot was only partially injected: the disk is full"));

    /** A write is lost although no fault destroyed data, so the violation counts. */
    @Test
    void reportsInvalidWhenWriteIsLost() {
        assertThat(check(List.of(), NO_FINDINGS).verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void reportsUnknownWhenViolationFollowsPartialFault() {
        CheckResult result = check(List.of(partialFault(25)), PARTIAL_FAULT);

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason())
                .isEqualTo("nemesis: restore a snapshot was only partially injected: the disk is full");
    }

    @Test
    void reportsViolationThatPrecedesPartialFault() {
        assertThat(check(List.of(partialFault(45)), PARTIAL_FAULT).verdict()).isEqualTo(Verdict.INVALID);
    }

    /**
     * A violation found outside the history, such as two leaders in one term, has no timestamp. The partially injected
     * fault may have caused it, so the verdict is unknown.
     */
    @Test
    void downgradesExternalFindingAfterPartialFault() {
        List<CheckResult> findings = new ArrayList<>(PARTIAL_FAULT);
        findings.add(CheckResult.invalid("replicas", "n1 and n2 led in term 3", Map.of(), List.of()));

        assertThat(check(List.of(partialFault(25)), findings).verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void checksOnlyOperationsBeforeAnInternalFailure() {
        List<CheckResult> failed = List.of(CheckResult.unknown("harness", "the proxy failed"));

        assertThat(check(List.of(harnessFailed(25)), failed).reason()).isEqualTo("harness: the proxy failed");
        assertThat(check(List.of(harnessFailed(45)), failed).verdict()).isEqualTo(Verdict.INVALID);
    }

    private static Operation harnessFailed(long since) {
        Map<String, Object> value = Map.of("id", -1L, "phase", Phase.HARNESS_FAILED.id(), "since", since);
        return new Operation(4, 50, Operation.NEMESIS, Type.INFO, "harness", null, value, null);
    }

    /** Checks a history in which a write is acknowledged at time 20 and missing at time 40. */
    private static CheckResult check(List<Operation> nemesis, List<CheckResult> findings) {
        List<Operation> operations = new ArrayList<>(List.of(
                operation(0, 10, Type.INVOKE, "write", 7L),
                operation(1, 20, Type.OK, "write", 7L),
                operation(2, 30, Type.INVOKE, "read", null),
                operation(3, 40, Type.OK, "read", null)));
        operations.addAll(nemesis);
        CombinedChecker checker =
                new CombinedChecker("run", List.of(Linearizable.of(Models.named("register"))), findings);
        History history = History.of(operations);
        CheckResult whole = checker.check(history, Budget.ofDefaults());
        CombinedCheck check = checker.start(Budget.ofDefaults(), HistoryArchive.of(history));
        operations.forEach(check::accept);
        CheckResult incremental = check.finish();
        assertThat(incremental.verdict()).isEqualTo(whole.verdict());
        assertThat(incremental.reason()).isEqualTo(whole.reason());
        return whole;
    }

    private static Operation operation(long index, long time, Type type, String f, @Nullable Object value) {
        return new Operation(index, time, 0, type, f, null, value, null);
    }

    /** Returns the record of a partially injected fault that started at {@code since}. */
    private static Operation partialFault(long since) {
        Map<String, Object> value = Map.of("id", 1L, "phase", Phase.PARTIALLY_INJECTED.id(), "since", since);
        return new Operation(4, 50, Operation.NEMESIS, Type.INFO, "restore", null, value, null);
    }
}
