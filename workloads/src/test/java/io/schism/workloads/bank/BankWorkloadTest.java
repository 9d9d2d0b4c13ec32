package io.schism.workloads.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BankWorkloadTest {
    @Test
    void ownRunIsInvalidWhenEveryReadLacksMoney() {
        Map<String, Object> balances = BankClient.initialBalances();
        assertThat(check(balances, true).verdict()).isEqualTo(Verdict.VALID);

        balances.put("3", 13L);

        assertThat(check(balances, true).reason()).contains("returned a total of 153, expected 160");
        assertThat(check(balances, false).verdict()).isEqualTo(Verdict.VALID);
    }

    private static CheckResult check(Map<String, Object> balances, boolean ownRun) {
        History history = History.of(List.of(
                new Operation(0, 0, 0, Operation.Type.INVOKE, "read", null, null, null),
                new Operation(1, 1, 0, Operation.Type.OK, "read", null, balances, null)));
        return BankWorkload.guarded()
                .checkers(CheckerOptions.ofDefaults().withOwnRun(ownRun))
                .get(0)
                .check(history, Budget.ofDefaults());
    }
}
