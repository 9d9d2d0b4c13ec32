package io.schism.results.spi.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.results.spi.comparison.SideBySide;
import io.schism.results.spi.comparison.SideBySide.StepRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SideBySideCardTest {
    @Test
    void showsSettingsInjectedErrorsAndWhatOnlyOneBuildDid() {
        StepRow repeated = new StepRow(4, "tick n1", List.of("append to n2", "append to n2"), List.of("append to n2"));
        SideBySideCard card = SideBySideCard.of(new SideBySide(
                "3 voters", Map.of("pre-vote", "off"), List.of("a read error on n1"), List.of(repeated)));

        assertThat(card.lines())
                .containsExactly(
                        "        Cluster: 3 voters.",
                        "        Settings: pre-vote=off.",
                        "        Injected: a read error on n1.",
                        "        The builds first differ in step 4.",
                        "     4  tick n1",
                        "          both       append to n2",
                        "        - reference  nothing else",
                        "        + build      append to n2");
        assertThat(card.markdown())
                .contains(
                        "| 4 | tick n1 | append to n2<br><b>nothing else</b> | append to n2<br><b>append to n2</b> |");
    }

    @Test
    void keepsTheFirstDifferenceAndTheEndOfALongSchedule() {
        List<StepRow> rows = IntStream.rangeClosed(1, 300)
                .mapToObj(number -> new StepRow(number, "tick n1", List.of("a"), List.of(number < 100 ? "a" : "b")))
                .toList();

        assertThat(card(rows).steps())
                .extracting(SideBySideCard.ShownStep::number)
                .containsExactly("97", "98", "99", "100", "101", "102", "103", "104", "…", "298", "299", "300");
    }

    @Test
    void findsOneDifferenceAmongManyReactions() {
        List<String> usual =
                IntStream.range(0, 500).mapToObj(index -> "append " + index).toList();
        List<String> changed = new ArrayList<>(usual);
        changed.set(250, "snapshot");

        assertThat(card(List.of(new StepRow(1, "heal", changed, usual))).lines())
                .hasSizeLessThan(10)
                .endsWith("        - reference  append 250", "        + build      snapshot");
    }

    @Test
    void showsAnotherOrderAsADifference() {
        SideBySideCard card = card(List.of(new StepRow(1, "heal", List.of("a", "b"), List.of("b", "a"))));

        assertThat(card.steps().get(0).reference()).containsExactly("b", "a");
    }

    private static SideBySideCard card(List<StepRow> rows) {
        return SideBySideCard.of(new SideBySide("3 voters", Map.of(), List.of(), rows));
    }
}
