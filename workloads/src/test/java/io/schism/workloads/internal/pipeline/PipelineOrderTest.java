package io.schism.workloads.internal.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.LaterFaults;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PipelineOrderTest {
    private static final String CORRECT_KEY = """
            9 invoke append [z] 1
            9 ok append [z] 1
            9 invoke read [z] null
            9 ok read [z] [0]
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ok   | [0,1,2]     | ''
            ok   | [0,2,1]     | reordered-writes
            ok   | [0,1,0,1,2] | duplicate-write
            ok   | [0,2,0,1]   | duplicate-write reordered-writes
            ok   | [0,2]       | lost-write
            ok   | null        | lost-write
            ok   | [0,1,2,3]   | unexpected-element
            info | [2,0]       | ''
            info | null        | ''
            info | [0,0]       | duplicate-write
            fail | [0]         | unexpected-element
            """)
    void reportsEachAnomalyOfAListOnce(String outcome, String list, String anomalies) {
        String read = "1 invoke read [k] null\n1 ok read [k] " + list + "\n";

        CheckResult result =
                check("0 invoke append [k] 3\n0 " + outcome + " append [k] 3\n" + read + read + CORRECT_KEY);

        assertThat(result.allEvidence()
                        .map(found -> found.anomaly().id())
                        .sorted()
                        .collect(Collectors.joining(" ")))
                .isEqualTo(anomalies);
        assertThat(result.verdict()).isEqualTo(anomalies.isEmpty() ? Verdict.VALID : Verdict.INVALID);
    }

    @Test
    void isUnknownIfEveryReadOverlapsItsAppends() {
        CheckResult result = check("""
                0 invoke append [k] 3
                1 invoke read [k] null
                0 ok append [k] 3
                1 ok read [k] [0]
                """);

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void isUnknownIfAKeyIsWrittenTwice() {
        assertThat(check(CORRECT_KEY + CORRECT_KEY.replace("[0]", "[0,0]")).verdict())
                .isEqualTo(Verdict.UNKNOWN);
    }

    private static CheckResult check(String history) {
        return LaterFaults.check(new PipelineOrder(), Lines.history(history));
    }
}
