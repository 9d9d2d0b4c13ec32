package io.schism.checkers.spi.set;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SetFullTest {
    private static CheckResult check(String text, boolean linearizable) {
        return new SetFull(linearizable).check(Lines.history(text.replace('~', '\n')), Budget.ofDefaults());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 invoke add 1 ~ 0 ok add 1 ~ 0 invoke read ~ 0 ok read [1]                                     | VALID   | VALID
            0 invoke add 1 ~ 0 ok add 1 ~ 0 invoke read ~ 0 ok read []                                      | INVALID | INVALID
            0 invoke add 1 ~ 0 ok add 1 ~ 0 invoke read ~ 0 ok read [] ~ 0 invoke read ~ 0 ok read [1]      | VALID   | INVALID
            0 invoke add 1 ~ 0 ok add 1 ~ 0 invoke read ~ 0 ok read [1] ~ 0 invoke read ~ 0 ok read []      | INVALID | INVALID
            0 invoke add 1 ~ 0 ok add 1 ~ 0 invoke read ~ 0 ok read [1,1]                                   | INVALID | INVALID
            0 invoke add 1 ~ 0 ok add 1 ~ 0 invoke read ~ 0 ok read [1,2]                                   | INVALID | INVALID
            0 invoke add 1 ~ 1 invoke read ~ 1 ok read [] ~ 0 ok add 1 ~ 1 invoke read ~ 1 ok read [1]      | VALID   | VALID
            0 invoke add 1 ~ 1 invoke read ~ 0 ok add 1 ~ 1 ok read [] ~ 1 invoke read ~ 1 ok read [1]      | VALID   | VALID
            0 invoke add 1 ~ 1 invoke read ~ 1 ok read [1] ~ 1 invoke read ~ 1 ok read [] ~ 0 info add 1    | INVALID | INVALID
            0 invoke add 1 ~ 0 info add 1 ~ 1 invoke read ~ 1 ok read [] ~ 1 invoke read ~ 1 ok read [1]    | VALID   | VALID
            0 invoke add 1 ~ 0 fail add 1 ~ 1 invoke read ~ 1 ok read [1]                                   | INVALID | INVALID
            0 invoke add 1 ~ 0 fail add 1 ~ 1 invoke read ~ 1 ok read []                                    | UNKNOWN | UNKNOWN
            0 invoke add 1 ~ 0 ok add 1 ~ 0 invoke read ~ 0 fail read []                                    | UNKNOWN | UNKNOWN
            0 invoke add 1 ~ 0 ok add 1 ~ 0 invoke read ~ 0 info read []                                    | UNKNOWN | UNKNOWN
            0 invoke add 1 ~ 0 info add 1 ~ 1 invoke read ~ 1 ok read []                                    | UNKNOWN | UNKNOWN
            0 invoke add 1 ~ 0 ok add 1 ~ 0 invoke add 1 ~ 0 ok add 1 ~ 0 invoke read ~ 0 ok read [1]       | UNKNOWN | UNKNOWN
            0 invoke add [a] 1 ~ 0 ok add [a] 1 ~ 0 invoke read [b] null ~ 0 ok read [b] []                 | UNKNOWN | UNKNOWN
            """)
    void returnsExpectedVerdict(String text, Verdict plain, Verdict linearizable) {
        assertThat(check(text, false).verdict()).as("plain").isEqualTo(plain);
        assertThat(check(text, true).verdict()).as("linearizable").isEqualTo(linearizable);
    }

    /** The last-invoked read missed the element, but a concurrent read returned it and may have taken effect later. */
    @Test
    void classifiesElementAsStaleWhenConcurrentReadReturnedIt() {
        CheckResult result = check(
                "0 invoke add 1 ~ 0 ok add 1 ~ 1 invoke read ~ 2 invoke read ~ 2 ok read [] ~ 1 ok read [1]", false);

        assertThat(result.verdict()).isEqualTo(Verdict.VALID);
        assertThat(result.details()).containsEntry("stale", 1L).containsEntry("lost", 0L);
    }

    @Test
    void reportsDuplicates() {
        CheckResult result = check("0 invoke add 1 ~ 0 ok add 1 ~ 0 invoke read ~ 0 ok read [1,1]", false);

        assertThat(result.details()).containsEntry("duplicated", 1L);
        assertThat(result.reason()).isEqualTo("Duplicate element: read by process 0 returned 1 more than once");
    }

    @Test
    void measuresStaleAndLostLatenciesInMilliseconds() {
        CheckResult result = check("""
                0 invoke add 1 @0 ~ 0 ok add 1 @10 ~ 0 invoke add 2 @11 ~ 0 ok add 2 @20
                0 invoke read @30 ~ 0 ok read [2] @31
                0 invoke read @40 ~ 0 ok read [1,2] @45
                0 invoke read @50 ~ 0 ok read [1] @51""", true);

        assertThat(result.details())
                .containsEntry("stale", 1L)
                .containsEntry("lost", 1L)
                .extractingByKeys("stableLatenciesMs", "lostLatenciesMs")
                .containsExactly(
                        Map.of("0.0", 20.0, "0.5", 20.0, "0.95", 20.0, "0.99", 20.0, "1.0", 20.0),
                        Map.of("0.0", 25.0, "0.5", 25.0, "0.95", 25.0, "0.99", 25.0, "1.0", 25.0));
    }

    @Test
    void showsAddAndBothReadsForLostElement() {
        CheckResult result = check(
                "0 invoke add 1 ~ 0 ok add 1 ~ 0 invoke read ~ 0 ok read [1] ~ 3 invoke read ~ 3 ok read []", false);

        assertThat(result.reason())
                .isEqualTo(
                        "Lost element: read by process 3 did not return 1, although add by process 0 had already acknowledged it;"
                                + " no later read returned it");
        assertThat(result.evidence().get(0).operations()).hasSize(6);
    }

    @Test
    void abbreviatesLongReadsInEvidence() {
        StringBuilder lines = new StringBuilder();
        List<Long> elements = new ArrayList<>();
        for (long element = 0; element < 58; element++) {
            lines.append("0 invoke add ")
                    .append(element)
                    .append("\n0 ok add ")
                    .append(element)
                    .append('\n');
            elements.add(element);
        }
        String whole = "1 invoke read\n1 ok read " + elements + "\n";
        elements.remove(14L);

        CheckResult result = new SetFull(true)
                .check(
                        Lines.history(lines + "1 invoke read\n1 ok read " + elements + "\n" + whole),
                        Budget.ofDefaults());

        Evidence evidence = result.evidence().get(0);
        assertThat(evidence.operations())
                .extracting(operation -> String.valueOf(operation.value()))
                .contains("{elements=57, without=14}", "{elements=58, with=14}");
        assertThat(evidence.details()).containsEntry("failing", 117L);
    }
}
