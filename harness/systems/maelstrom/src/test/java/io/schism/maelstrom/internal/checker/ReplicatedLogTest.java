package io.schism.maelstrom.internal.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicatedLogTest {
    private static final String TWO_SENT = """
            0 invoke send ["k", 7]
            0 ok send ["k", [1, 7]]
            0 invoke send ["k", 8]
            0 ok send ["k", [2, 8]]
            1 invoke poll
            """;

    private static CheckResult check(String text) {
        return new ReplicatedLog().check(Lines.history(text), Budget.ofDefaults());
    }

    @Test
    void isValidWhenEverythingIsReadInOrder() {
        assertThat(check(TWO_SENT + "1 ok poll {\"k\": [[1, 7], [2, 8]]}").verdict())
                .isEqualTo(Verdict.VALID);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [[1, 7], [2, 9]]          | inconsistent-offsets
            [[1, 7], [2, 8], [3, 7]]  | duplicate
            [[2, 8], [1, 7]]          | nonmonotonic-poll
            """)
    void detectsAnomaliesWithinOnePoll(String entries, String anomaly) {
        CheckResult result = check(TWO_SENT + "1 ok poll {\"k\": " + entries + "}");

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.details().get("anomalies"))
                .asInstanceOf(org.assertj.core.api.InstanceOfAssertFactories.MAP)
                .containsKey(anomaly);
    }

    /**
     * An unread message counts as lost only once every consumer that reads all logs from the start has reached the end.
     */
    @Test
    void findsALostMessageOnceAllLogsAreReadToTheirEnds() {
        String read = TWO_SENT + """
                1 ok poll {"k": [[1, 7]]}
                1 invoke assign "all from the start"
                1 ok assign "all from the start"
                2 invoke assign "all from the start"
                2 ok assign "all from the start"
                1 invoke poll
                1 ok poll {}
                """;

        assertThat(check(TWO_SENT + "1 ok poll {\"k\": [[1, 7]]}").verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(check(read).verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(check(read + "2 invoke poll\n2 ok poll {\"k\": []}").details())
                .containsEntry("anomalies", Map.of("lost-write", 1L));
    }

    @Test
    void detectsPollSkip() {
        String text = TWO_SENT + """
                1 ok poll {"k": [[1, 7]]}
                0 invoke send ["k", 9]
                0 ok send ["k", [3, 9]]
                1 invoke poll
                1 ok poll {"k": [[3, 9]]}
                2 invoke poll
                2 ok poll {"k": [[2, 8]]}
                """;

        CheckResult result = check(text);

        assertThat(result.reason())
                .contains("Poll skip: process 1 went from offset 1 of key k to 3, skipping message 8");
        assertThat(result.details()).containsEntry("anomalies", Map.of("poll-skip", 1L));
    }

    /**
     * Each poll is valid on its own. The violation shows only as a real-time cycle: message 8 is sent after process 1
     * polled offset 5, but is stored at offset 3, so process 1 will never receive it.
     */
    @ParameterizedTest
    @CsvSource({"3, INVALID", "6, VALID"})
    void detectsRealTimeCycle(long offset, Verdict verdict) {
        String text = """
                0 invoke send ["k", 7]
                0 ok send ["k", [5, 7]]
                1 invoke poll
                1 ok poll {"k": [[5, 7]]}
                2 invoke send ["k", 8]
                2 ok send ["k", [OFFSET, 8]]
                3 invoke poll
                3 ok poll {"k": [[OFFSET, 8]]}
                """.replace("OFFSET", String.valueOf(offset));

        CheckResult result = check(text);

        assertThat(result.verdict()).isEqualTo(verdict);
        if (verdict == Verdict.INVALID) {
            assertThat(result.details()).containsEntry("anomalies", Map.of("G1c-realtime", 1L));
            assertThat(result.reason())
                    .contains("process 1 had polled key k up to offset 5 before process 2 sent message 8 of key k");
        }
    }

    @Test
    void allowsLowerOffsetForSendConcurrentWithPoll() {
        String text = """
                0 invoke send ["k", 7]
                0 ok send ["k", [5, 7]]
                2 invoke send ["k", 8]
                1 invoke poll
                1 ok poll {"k": [[5, 7]]}
                2 ok send ["k", [3, 8]]
                3 invoke poll
                3 ok poll {"k": [[3, 8]]}
                """;

        assertThat(check(text).verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void allowsAReaderToBeginAgainAfterAnAssignment() {
        String text = TWO_SENT + """
                1 ok poll {"k": [[1, 7], [2, 8]]}
                1 invoke assign ["k"]
                1 ok assign ["k"]
                1 invoke poll
                1 ok poll {"k": [[1, 7], [2, 8]]}
                """;

        assertThat(check(text).verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void detectsAbortedRead() {
        String text = """
                0 invoke send ["k", 7]
                0 fail send ["k", 7]
                0 invoke send ["k", 8]
                0 ok send ["k", [2, 8]]
                1 invoke poll
                1 ok poll {"k": [[1, 7], [2, 8]]}
                """;

        assertThat(check(text).reason()).contains("message 7 of key k, but its send by process 0 had failed");
    }
}
