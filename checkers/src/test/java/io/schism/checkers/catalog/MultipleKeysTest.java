package io.schism.checkers.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Verifies that each operation key (as in {@code jepsen.independent}) is a separate object, even if the transactions on
 * different keys use the same register or account names.
 */
class MultipleKeysTest {
    /** Runs the named checker on three transactions: a write and a read on key a, then a read on key b. */
    private static CheckResult check(String name, String write, String read, String readOnOther) {
        StringBuilder text = new StringBuilder();
        String[] values = {"[a] " + write, "[a] " + read, "[b] " + readOnOther};
        for (String value : values) {
            text.append("0 invoke txn ")
                    .append(value)
                    .append("\n0 ok txn ")
                    .append(value)
                    .append('\n');
        }
        return CheckerCatalog.named(name, CheckerOptions.ofDefaults())
                .check(Lines.history(text.toString()), Budget.ofDefaults());
    }

    @ParameterizedTest
    @CsvSource({"list-append,append,[1]", "rw-register,w,1"})
    void checksTransactionsOnDifferentKeysIndependently(String name, String f, String readValue) {
        String write = "[[\"" + f + "\",\"x\",1]]";
        String currentRead = "[[\"r\",\"x\"," + readValue + "]]";
        String emptyRead = "[[\"r\",\"x\",null]]";
        assertThat(check(name, write, currentRead, emptyRead).verdict()).isEqualTo(Verdict.VALID);
        assertThat(check(name, write, emptyRead, emptyRead).verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void singleKeyCheckersReportUnknownForMultipleKeys() {
        CheckResult forks = check("long-fork", "[[\"w\",\"x\",1]]", "[[\"r\",\"x\",1]]", "[[\"r\",\"x\",2]]");
        assertThat(forks.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(forks.reason()).contains("the history has more than one key (a and b)");
        CheckResult banks = CheckerCatalog.named("bank", CheckerOptions.ofDefaults())
                .check(
                        Lines.history(
                                "0 invoke read [a] null~0 ok read [a] {\"x\":1}~0 invoke read [b] null~0 ok read [b] {\"x\":2}"
                                        .replace('~', '\n')),
                        Budget.ofDefaults());
        assertThat(banks.verdict()).isEqualTo(Verdict.UNKNOWN);
    }
}
