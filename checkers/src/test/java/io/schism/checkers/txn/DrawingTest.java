package io.schism.checkers.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.Evidence;
import io.schism.checkers.Trials;
import io.schism.checkers.history.History;
import io.schism.checkers.txn.DependencyCycle.Edge;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;

/**
 * Checks that SVG diagrams of dependency cycles are bounded in size, and are well-formed XML whatever text they show.
 */
class DrawingTest {
    private static Document parse(String svg) throws Exception {
        return DocumentBuilderFactory.newDefaultInstance()
                .newDocumentBuilder()
                .parse(new ByteArrayInputStream(svg.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void escapesSpecialCharactersInValues() throws Exception {
        CycleDrawing.Box box = new CycleDrawing.Box(
                "T1",
                "process <1> & \"2\"",
                List.of("append <script> ]]>&amp;\u0001\uFFFF\uD800", "r " + "😀".repeat(60)));

        String svg =
                CycleDrawing.of("a<b>&\"c\"", List.of(box, box), List.of(new CycleDrawing.Arrow(0, 1, Edge.Type.RW)));

        Document document = parse(svg);
        assertThat(document.getElementsByTagName("script").getLength()).isZero();
        assertThat(document.getElementsByTagName("title").item(0).getTextContent())
                .isEqualTo("a<b>&\"c\"");
    }

    @Test
    void truncatesLongCycles() throws Exception {
        List<CycleDrawing.Box> boxes =
                Collections.nCopies(500, new CycleDrawing.Box("T", "somewhere", List.of("r x nil")));

        String svg = CycleDrawing.of("G0", boxes, List.of(new CycleDrawing.Arrow(499, 0, Edge.Type.WW)));

        assertThat(svg).contains("… and 476 more transactions").hasSizeLessThan(20_000);
        parse(svg);
    }

    @Test
    void drawsEveryAnomaly() throws Exception {
        for (long seed = 0; seed < Trials.ofSlow(300); seed++) {
            History history = RandomHistory.lists(seed, 8, true, true);
            for (Evidence evidence :
                    ListAppend.ofDefaults().check(history, Budget.ofDefaults()).evidence()) {
                Document document = parse(Objects.requireNonNull(evidence.drawing()));

                assertThat(document.getDocumentElement().getTagName()).isEqualTo("svg");
                assertThat(evidence.explanation()).as("seed %d", seed).startsWith("Let:\n  T1 = process");
            }
        }
    }
}
