package io.schism.checkers.internal.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BankTest {
    private static CheckResult check(String text, Bank bank) {
        return bank.check(Lines.history(text.replace('~', '\n')), Budget.ofDefaults());
    }

    private static Bank initial() {
        return new Bank(Optional.of(Map.of("a", 6L, "b", 4L)), false);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 invoke read ~ 0 ok read {"a":3,"b":7}                                                    | VALID
            0 invoke read ~ 0 ok read {"a":3,"b":8}                                                    | INVALID
            0 invoke read ~ 0 ok read {"a":-1,"b":11}                                                  | INVALID
            0 invoke read ~ 0 ok read {"a":10}                                                         | INVALID
            0 invoke read ~ 0 ok read {"a":10,"b":0,"c":0}                                             | INVALID
            0 invoke read ~ 0 ok read {"a":10,"b":null}                                                | INVALID
            0 invoke transfer {"from":"a","to":"b","amount":1} ~ 0 info transfer ~ 1 invoke read ~ 1 ok read {"a":5,"b":5} | VALID
            0 invoke read ~ 0 info read {"a":3,"b":8}                                                  | UNKNOWN
            0 invoke read ~ 0 fail read {"a":3,"b":8}                                                  | UNKNOWN
            0 invoke transfer {"from":"a","to":"b","amount":1} ~ 0 ok transfer                         | UNKNOWN
            0 invoke read ~ 0 ok read 10                                                               | UNKNOWN
            0 invoke read ~ 0 ok read {"a":"10","b":0}                                                 | UNKNOWN
            """)
    void returnsExpectedVerdict(String text, Verdict expected) {
        assertThat(check(text, initial()).verdict()).isEqualTo(expected);
    }

    @Test
    void comparesWithTheFirstReadWhenThereAreNoInitialBalances() {
        Bank bank = new Bank(Optional.empty(), false);
        String first = "0 invoke read ~ 0 ok read {\"a\":1,\"b\":2} ~ ";

        CheckResult result = check(first + "1 invoke read ~ 1 ok read {\"a\":3,\"b\":2}", bank);

        assertThat(check(first + "1 invoke read ~ 1 ok read {\"a\":2,\"b\":1}", bank)
                        .verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(result.reason())
                .isEqualTo(
                        "Inconsistent totals: the read by process 0 (operation 1) returned 3, but the read by process 1"
                                + " (operation 3) returned 5; the initial total is unknown, so either may be wrong");
        assertThat(result.evidence().get(0).operations()).hasSize(4);
    }

    @Test
    void derivesNoFinalBalancesWhenTotalsDisagree() {
        String text = "0 invoke read ~ 0 ok read {\"a\":3,\"b\":5}"
                + " ~ 1 invoke transfer {\"from\":\"a\",\"to\":\"b\",\"amount\":1} ~ 1 ok transfer"
                + " ~ 2 invoke read ~ 2 ok read {\"a\":4,\"b\":6}";

        assertThat(check(text, new Bank(Optional.empty(), false)).evidence())
                .singleElement()
                .satisfies(evidence -> {
                    assertThat(evidence.message()).endsWith("either may be wrong");
                    assertThat(evidence.details()).doesNotContainKey("failing");
                });
    }

    @Test
    void allowsStaleFirstRead() {
        String text = "1 invoke transfer {\"from\":\"a\",\"to\":\"b\",\"amount\":1} ~ 1 ok transfer"
                + " ~ 0 invoke read ~ 0 ok read {\"a\":5,\"b\":5}"
                + " ~ 1 invoke transfer {\"from\":\"a\",\"to\":\"b\",\"amount\":9} ~ 1 fail transfer"
                + " ~ 0 invoke read ~ 0 ok read {\"a\":4,\"b\":6}";

        assertThat(check(text, new Bank(Optional.empty(), false)).verdict()).isEqualTo(Verdict.VALID);
    }

    /** Two concurrent transfers each read a balance of 4 from account b and add to it, so one update of b is lost. */
    @Test
    void showsTransfersBeforeFirstWrongTotal() {
        String transfers = "1 invoke transfer {\"from\":\"a\",\"to\":\"b\",\"amount\":1}"
                + " ~ 2 invoke transfer {\"from\":\"a\",\"to\":\"b\",\"amount\":2} ~ 1 ok transfer ~ 2 ok transfer";
        String wrong = " ~ 0 invoke read ~ 0 ok read {\"a\":3,\"b\":6}";

        CheckResult result = check(
                "1 invoke transfer {\"from\":\"a\",\"to\":\"b\",\"amount\":0} ~ 1 ok transfer"
                        + " ~ 0 invoke read ~ 0 ok read {\"a\":6,\"b\":4} ~ " + transfers + wrong + wrong,
                initial());

        assertThat(result.reason())
                .startsWith(
                        "Wrong total: read by process 0 returned a total of 9, expected 10; processes 1 and 2 ran concurrent"
                                + " transfers on account b, so one may have overwritten the other (and ");
        assertThat(result.evidence())
                .filteredOn("anomaly", Anomaly.of("wrong-total"))
                .singleElement()
                .satisfies(evidence -> {
                    assertThat(evidence.operations())
                            .as("two reads, two transfers")
                            .hasSize(8);
                    assertThat(evidence.details().get("accounts"))
                            .asString()
                            .contains(
                                    "account=b, lastValid=4, transfers=+1 by process 1, +2 by process 2, firstInvalid=6");
                });
    }
}
