package io.schism.maelstrom.internal.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.LaterFaults;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EchoTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 invoke echo 7 ~ 0 ok echo 7      | VALID
            0 invoke echo 7 ~ 0 ok echo 8      | INVALID
            0 invoke echo 7 ~ 0 ok echo "7"    | INVALID
            0 invoke echo 7 ~ 0 fail echo      | UNKNOWN
            """)
    void returnsExpectedVerdict(String text, Verdict expected) {
        assertThat(LaterFaults.check(new Echo(), Lines.history(text.replace('~', '\n')))
                        .verdict())
                .isEqualTo(expected);
    }
}
