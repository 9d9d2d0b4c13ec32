package io.schism.maelstrom.internal.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConvergenceTest {
    private static final String FINAL = " ~ 0 invoke read \"final\" ~ 0 ok read ";

    private static CheckResult check(Checker checker, String text) {
        return checker.check(Lines.history(text.replace('~', '\n')), Budget.ofDefaults());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 invoke add 1 ~ 0 ok add 1                                   | [1]    | VALID
            0 invoke add 1 ~ 0 ok add 1                                   | []     | INVALID
            0 invoke add 1 ~ 0 info add 1                                 | []     | VALID
            0 invoke add 1 ~ 1 invoke read ~ 1 ok read [1] ~ 0 info add 1 | []     | INVALID
            """)
    void requiresEveryKnownElementInFinalRead(String before, String read, Verdict expected) {
        assertThat(check(new ConvergentSet(), before + FINAL.replace("0 ", "2 ") + read)
                        .verdict())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 invoke add 3 ~ 0 ok add 3 ~ 0 invoke add -1 ~ 0 ok add -1     | 2  | VALID
            0 invoke add 3 ~ 0 ok add 3                                     | 6  | INVALID
            0 invoke add 3 ~ 0 ok add 3 ~ 0 invoke add 5 ~ 0 fail add 5     | 8  | INVALID
            0 invoke add 3 ~ 0 ok add 3 ~ 0 invoke add 5 ~ 0 info add 5     | 8  | VALID
            0 invoke add 3 ~ 0 ok add 3 ~ 0 invoke add 5 ~ 0 info add 5     | 3  | VALID
            0 invoke add 3 ~ 0 ok add 3 ~ 0 invoke add 5 ~ 0 info add 5     | 5  | INVALID
            0 invoke add 3 ~ 0 ok add 3 ~ 0 invoke add -4 ~ 0 info add -4   | -1 | VALID
            """)
    void requiresReachableSumInFinalRead(String before, String read, Verdict expected) {
        assertThat(check(new ConvergentCounter(), before + FINAL.replace("0 ", "2 ") + read)
                        .verdict())
                .isEqualTo(expected);
    }

    @Test
    void isUnknownWithoutFinalReads() {
        String text = "0 invoke add 3 ~ 0 ok add 3 ~ 0 invoke read ~ 0 ok read 3";

        assertThat(check(new ConvergentCounter(), text).verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(check(new ConvergentSet(), text.replace("read 3", "read [3]"))
                        .verdict())
                .isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void isUnknownWhenFinalReadOfOneProcessFails() {
        String text = "0 invoke add 3 ~ 0 ok add 3" + FINAL + "3 ~ 1 invoke read \"final\" ~ 1 fail read";

        CheckResult result = check(new ConvergentCounter(), text);

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).contains("no final read by process 1 succeeded");
    }
}
