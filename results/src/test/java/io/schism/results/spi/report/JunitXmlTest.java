package io.schism.results.spi.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.results.spi.report.JunitXml.CaseStatus;
import java.io.StringReader;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.xml.sax.InputSource;

class JunitXmlTest {
    @Test
    void countsOutcomesAndReplacesForbiddenCharacters() throws Exception {
        String xml = JunitXml.of(
                "nightly",
                List.of(
                        run("a", CaseStatus.PASSED, ""),
                        run("b", CaseStatus.FAILURE, "stale \u0000 <read> \u001b[2J"),
                        run("c", CaseStatus.ERROR, "budget"),
                        run("d", CaseStatus.SKIPPED, "tolerated")));

        Element suite = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(xml)))
                .getDocumentElement();
        assertThat(suite.getAttribute("tests")).isEqualTo("4");
        assertThat(suite.getAttribute("failures")).isEqualTo("1");
        assertThat(suite.getAttribute("errors")).isEqualTo("1");
        assertThat(suite.getAttribute("skipped")).isEqualTo("1");
        assertThat(suite.getAttribute("timestamp")).isEqualTo("1970-01-01T00:00:00");
        assertThat(suite.getAttribute("time")).isEqualTo("6.000");
        Element failure = (Element) suite.getElementsByTagName("failure").item(0);
        assertThat(failure.getAttribute("message")).isEqualTo("stale \uFFFD <read> \uFFFD[2J");
    }

    private static JunitXml.Case run(String name, CaseStatus outcome, String reason) {
        return new JunitXml.Case(
                "schism.raft",
                name,
                Instant.EPOCH,
                Duration.ofMillis(1500),
                outcome,
                reason,
                "text of " + name,
                List.of("report.html"));
    }
}
